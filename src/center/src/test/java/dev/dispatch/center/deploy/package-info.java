/** Static checks of the files in {@code deploy}. */
@NullMarked
package dev.dispatch.center.deploy;

import org.jspecify.annotations.NullMarked;
