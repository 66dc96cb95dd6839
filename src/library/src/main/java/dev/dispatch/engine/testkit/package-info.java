/** Runs workers in the tests of an application, with a manual clock and without a cluster. */
@NullMarked
package dev.dispatch.engine.testkit;

import org.jspecify.annotations.NullMarked;
