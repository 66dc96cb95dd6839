/** The store which remembers heroes when the last center has stopped. */
@NullMarked
package dev.dispatch.engine.store;

import org.jspecify.annotations.NullMarked;
