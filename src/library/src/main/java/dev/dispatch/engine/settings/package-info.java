/**
 * Binds and checks the settings of an application and its kinds. Those of the cluster are in
 * {@code dev.dispatch.settings}.
 */
@NullMarked
package dev.dispatch.engine.settings;

import org.jspecify.annotations.NullMarked;
