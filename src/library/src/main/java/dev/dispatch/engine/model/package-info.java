/**
 * The model of a worker, without threads, network or database. Begin with {@link WorkerRoster}, which holds the workers of one partition.
 *
 * <p>{@link WorkerLifecycle} is the state machine of a worker, {@link RosterMail} has the rules of messages, and {@link SaveLog} knows what the
 * store lacks. The packages below have the parts of a worker: its {@code state}, {@code schedule}, {@code mailbox} and {@code history}.
 */
@NullMarked
package dev.dispatch.engine.model;

import org.jspecify.annotations.NullMarked;
