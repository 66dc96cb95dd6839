/**
 * The roster of an application: the life of a worker, calls, exchanges with the turn loop, and the log of what the store lacks.
 * Start with {@link WorkerLifecycle}, then read {@link WorkerRoster}.
 */
@NullMarked
package dev.dispatch.engine.roster.application;

import org.jspecify.annotations.NullMarked;
