/** Watches the connection pools of an application, and admits turns to them. */
@NullMarked
package dev.dispatch.engine.pool;

import org.jspecify.annotations.NullMarked;
