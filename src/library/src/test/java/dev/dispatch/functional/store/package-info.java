/** An application with a store: what is durable, what it costs, and what follows an accident. */
@NullMarked
package dev.dispatch.functional.store;

import org.jspecify.annotations.NullMarked;
