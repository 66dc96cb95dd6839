/**
 * The model of a worker, without threads, network or database. Begin with {@link WorkerRoster}, which holds the workers
 * of one partition.
 *
 * <p>{@link WorkerLifecycle} is the state machine of a worker, {@link RosterMail} has the rules of messages, and
 * {@link SaveLog} knows what the store lacks. These classes change a roster, and build on the packages {@code value},
 * {@code mailbox} and {@code history}.
 */
@NullMarked
package dev.dispatch.engine.model;

import org.jspecify.annotations.NullMarked;
