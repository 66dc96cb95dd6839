/** The settings of the engine, and the checks that refuse a start. */
@NullMarked
package dev.dispatch.engine.settings;

import org.jspecify.annotations.NullMarked;
