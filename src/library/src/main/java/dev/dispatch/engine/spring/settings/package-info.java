/** Binds and checks the settings of an application. Those of the cluster are in {@code dev.dispatch.settings}. */
@NullMarked
package dev.dispatch.engine.spring.settings;

import org.jspecify.annotations.NullMarked;
