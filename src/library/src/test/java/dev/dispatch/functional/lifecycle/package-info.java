/** The start and the stop of an application. */
@NullMarked
package dev.dispatch.functional.lifecycle;

import org.jspecify.annotations.NullMarked;
