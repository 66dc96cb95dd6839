/** The programs of {@code bin/measure}, except those that the package {@code faults} has. */
@NullMarked
package dev.dispatch.measure;

import org.jspecify.annotations.NullMarked;
