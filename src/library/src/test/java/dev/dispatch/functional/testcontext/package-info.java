/** The library in the contexts that Spring starts and caches for the tests of an application. */
@NullMarked
package dev.dispatch.functional.testcontext;

import org.jspecify.annotations.NullMarked;
