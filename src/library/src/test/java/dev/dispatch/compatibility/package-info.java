/**
 * What the last release has documented keeps working, and what any version has stored opens. The files are in the
 * resources, in {@code released}.
 */
@NullMarked
package dev.dispatch.compatibility;

import org.jspecify.annotations.NullMarked;
