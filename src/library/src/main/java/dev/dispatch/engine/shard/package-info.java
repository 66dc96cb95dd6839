/**
 * What a shard does with its workers, in plain Java without threads, network or database. Begin with {@link Shard},
 * which holds the workers of one kind and partition, and then read {@link WorkerLifecycle}, the state machine of a
 * worker.
 *
 * <ul>
 *   <li>{@link CommandHandler} and {@link OutboxHandler} execute what the application asks for.
 *   <li>{@link PollHandler} hands out due turns, and {@link RunningAttempts} ends them. {@link TurnLoopNotifier} wakes
 *       the turn loop in between.
 *   <li>{@link ShardMail} has the rules of messages.
 *   <li>{@link ChangeTracker} records each change in the {@link SaveLog}, which knows what the store lacks.
 *   <li>{@link EntryColumns} holds the workers in memory.
 * </ul>
 *
 * <p>The packages below have the records of workers, polls and saves ({@code worker}, {@code poll}, {@code save}), the
 * containers of messages ({@code mailbox}), the histories ({@code history}), the compact data structures
 * ({@code memory}), and what replaces a missing store ({@code storeless}).
 */
@NullMarked
package dev.dispatch.engine.shard;

import org.jspecify.annotations.NullMarked;
