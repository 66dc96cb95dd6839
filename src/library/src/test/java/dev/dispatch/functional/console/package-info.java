/** The console and its API, and who may use them. */
@NullMarked
package dev.dispatch.functional.console;

import org.jspecify.annotations.NullMarked;
