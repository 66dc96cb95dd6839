/** What released versions offered or stored keeps working. Their files are in the resources, in {@code released}. */
@NullMarked
package dev.dispatch.compatibility;

import org.jspecify.annotations.NullMarked;
