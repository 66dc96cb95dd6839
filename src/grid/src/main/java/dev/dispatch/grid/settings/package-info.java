/** The settings of the engine, and the checks that refuse a start. */
@NullMarked
package dev.dispatch.grid.settings;

import org.jspecify.annotations.NullMarked;
