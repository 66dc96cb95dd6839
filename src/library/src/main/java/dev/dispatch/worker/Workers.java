package dev.dispatch.worker;

import dev.dispatch.engine.shard.common.WorkerName;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Enlists, finds and steers the workers of one kind, from any instance. Inject it by the type of the state, as in
 * {@code Workers<Site>}; if several kinds share that type, add {@code @Qualifier} with the name of the kind.
 *
 * <p>A name has 1 to 255 characters, counted as code points. Every method refuses a name that is not in its
 * {@linkplain #normalize normal form}, so {@link Turn#name} is always the exact name that you have given. Only a lookup
 * of a name with invisible characters is not refused, and finds nothing.
 *
 * <p>Every method can throw a {@link WorkersUnavailableException} if the other instances do not answer within ten
 * seconds, if this instance is stopping or may not act, if the store rejects the worker, or if new states do not fit
 * into the heaps. The change may still be made then, but never twice.
 *
 * <p>When a method returns, its change survives the loss of one of several instances. With a store, the database has
 * committed the change by then, so it also survives a crash of all. While the store is away, a change is refused,
 * except in a listener after a commit. The setting {@code dispatch.store.acknowledge} chooses other rules.
 *
 * <p>In a writing transaction, each method that changes workers throws an {@link IllegalStateException}, because its
 * change would stay after a rollback. Use {@link #onCommit} there. These methods do not throw in a listener after the
 * commit, or in a transactional test of Spring.
 *
 * <p>A method that waits for the store also throws that exception if its own thread blocks the store: by the write lock
 * of SQLite, or by the only connection of a pool. A refusal changes nothing.
 *
 * <p>A method throws an {@link IllegalArgumentException}, and changes nothing, if a new name is invalid, or if a state
 * or message is too large or would not come back equal from JSON.
 *
 * <p>If the database rejects a worker, for example by a constraint, the call throws. But its change stays in memory,
 * and Dispatch retries the save. Other workers are saved.
 */
public interface Workers<S> {

    /**
     * Returns the normal form of a name. Use it for names that people type or paste. The result is a valid name unless
     * it is empty or too long; this method never truncates.
     *
     * <ul>
     *   <li>Each run of spaces, tabs and line breaks becomes one plain space. Those at the ends are removed.
     *   <li>Other control characters, format characters and unpaired surrogates are removed, for example a byte order
     *       mark, a soft hyphen or a zero-width space. A joiner inside a word stays, and so does a flag such as
     *       Scotland's.
     *   <li>The result is in Unicode NFC.
     * </ul>
     *
     * <p>Different texts can have the same normal form, and then mean the same worker.
     */
    static String normalize(String name) {
        return WorkerName.normalize(name);
    }

    /**
     * Enlists a worker, and returns false if the name is taken. If only a waiting message has created the worker of
     * that name, the enlist still takes effect if that message never succeeds; see {@link Receiver#initial}.
     *
     * <p>If one instance gets more than about 130 new workers of a kind a second, Dispatch batches their first turns.
     * That adds up to 100 ms.
     */
    boolean enlist(String name, S state);

    /**
     * Enlists workers whose names are free, and returns how many. Checks all names and states first. The first turns
     * are spread over the interval of their schedule.
     */
    long enlist(Map<String, S> states);

    /**
     * Enlists a worker, or replaces its state between two turns without reading it. So it also repairs a state that
     * cannot be read, and drops fields that only another version knows. Waits for a running turn, as {@link #update}
     * does.
     */
    void put(String name, S state);

    /**
     * Puts a message into the mailbox of a worker, and returns without waiting for {@link Receiver#receive}. The
     * message changes the state exactly once, or becomes a dead letter. A worker handles the messages that one thread
     * sends by this method in order. A paused worker keeps its messages.
     *
     * <p>If the settings accept changes while the store is away, a message with an idempotency key waits in the
     * mailbox. If its worker does not exist, the message creates that worker only after the key is checked. If
     * {@link Receiver#initial} returns null, this method throws a {@link WorkersUnavailableException} instead, because
     * it cannot tell a repeat from an unknown name.
     *
     * @throws NoSuchElementException if there is no such worker, and {@link Receiver#initial} returns null
     * @throws MailboxFullException if the mailbox already has {@code max-messages} messages
     * @throws IllegalArgumentException if the kind does not receive this message, or if the message or its key is
     *     invalid
     * @throws IllegalStateException if a turn sends a message without an idempotency key, because its retry would
     *     repeat the message. Use {@link #afterTurn} there
     */
    void send(String name, WorkerMessage<S> message);

    /**
     * Sends a message, waits until it is handled, and returns the state after it. The message gets one attempt. If its
     * {@linkplain WorkerMessage#idempotencyKey key} is a repeat, this method returns the present state, or the last
     * state of an ended worker. Other messages may have changed that state since, so keep a caller's answer in the
     * state under its key. This method refuses the same messages as {@link #send}.
     *
     * <p>The outcome is as safe as any other change when this method returns, or throws a
     * {@link MessageFailedException}.
     *
     * <p>The message skips the backlog of its kind, but its worker still handles an overdue turn and earlier messages
     * first. Such messages get about half of the kind's capacity at most.
     *
     * <p>A caller holds a connection in a read-only transaction, and with JPA's open-in-view. If such callers hold the
     * whole pool while a turn of this kind waits for a connection, one caller gets a
     * {@link WorkersUnavailableException} after a second. Its message may still be handled. For the next ten seconds, a
     * caller that has taken the last connection is refused before its message is sent.
     *
     * <p>If the last state of an ended worker is no longer kept, a repeat returns the state from
     * {@link Receiver#initial}, or throws a {@link NoSuchElementException} if that state is null.
     *
     * <p>A failure other than a {@link MessageRejectedException} appears in the console, and raises the alert
     * {@code CallsFailing}.
     *
     * <p>The instance of the worker keeps the returned state in memory for about 20 s.
     *
     * <p>A crash of all instances can lose the message after {@code receive} has had its side effects, because this
     * method does not store the message first. The call then fails. Repeat it with the same idempotency key, so that
     * {@code receive} gets the same {@link Turn#id}.
     *
     * @throws MessageFailedException if the attempt has failed, or the worker has ended first. The message leaves no
     *     dead letter then. It does leave one if the caller's instance dies before it gets this exception, even after a
     *     rejection
     * @throws WorkersUnavailableException if the worker is paused, if the thread is interrupted, or if there is no
     *     outcome within the {@code timeout} of the kind plus five seconds. The message may still be handled, and
     *     becomes a dead letter if it then fails. Give it an idempotency key to make a retry safe. While an operator
     *     has paused the whole kind, the call is refused before its message is sent
     * @throws UnreadableStateException if the message is handled, but another version has written a state that does not
     *     fit the type
     * @throws IllegalStateException if called from a turn or a writing transaction, where it could deadlock
     */
    S call(String name, WorkerMessage<S> message);

    /**
     * Changes of these workers that take effect if and only if the attempt of a turn or message commits. That turn may
     * belong to any kind:
     *
     * <pre>{@code
     * public Order receive(Order order, Paid paid, Turn turn) {
     *     shipments.afterTurn(turn).enlist(turn.name(), new Shipment(order.address()));
     *     return order.paid();
     * }
     * }</pre>
     *
     * <p>The changes are as safe as the new state. Each takes effect once, shortly after the turn, and those of one
     * name take effect in the order of the calls. They ignore the transactions of Spring. After the turn has ended, the
     * methods of the result throw an {@link IllegalStateException}.
     *
     * <p>One turn can make 10,000 changes, with 16 MB in all. For a larger fan-out, keep in the state how far it has
     * come, and go on in another turn by {@link Turn#next}.
     *
     * @param turn as Dispatch has passed it to the running method
     */
    OnCommit<S> afterTurn(Turn turn);

    /** Changes that follow the present transaction of Spring. */
    OnCommit<S> onCommit();

    /**
     * Returns a worker; empty if there is none of this name.
     *
     * @throws UnreadableStateException if its state does not fit the type
     */
    Optional<Status<S>> find(String name);

    /**
     * Passes the result of {@link #find} to a listener: soon after this call, and then after the worker's state, pause,
     * last failure or existence has changed. A change of only {@link Status#nextTurn} or {@link Status#instance} does
     * not count.
     *
     * <p><b>The listener gets the latest value, but not each one.</b> It can miss a whole worker that begins and ends
     * quickly, and it can see a state that a crash then undoes. So watch a worker to display it, and use
     * {@link #afterTurn} to act on each change. To await a result, use {@link #findEnded}.
     *
     * <p>The watch lasts until it is closed, its listener throws, or this instance stops. It outlives its worker, and
     * any failover or outage. The listener gets nothing while {@code find} would throw or this instance rejoins its
     * cluster, and then gets the latest value. Without a store, a worker is absent while a split cuts off all its
     * copies. Changes usually arrive within a fraction of a second. That takes longer if this instance watches
     * thousands of workers of the kind, or large states.
     *
     * <p>A listener gets one value at a time, with its own copy of the state. It runs on a shared thread, without the
     * caller's thread-locals, and possibly before this method returns. It may block and make calls, and that delays no
     * turn.
     *
     * <p>Up to 16 listeners of a kind run at once. One that has run for a second, for example because a viewer has
     * stopped reading, makes room for another, up to 256 in all. So listeners that stall delay the others by one or two
     * seconds, or longer if most calls are slow.
     */
    WorkerWatch watch(String name, Consumer<? super Optional<Status<S>>> listener);

    /**
     * Returns how the latest worker of a name has ended. It is empty while that worker lives, so call {@link #find}
     * first.
     *
     * <p>To await the result of a job, put a unique id into its state. Then poll until the result has that id, or until
     * your own deadline:
     *
     * <pre>{@code
     * Optional<Ended<Export>> result = exports.findEnded(name).filter(end -> end.state().id().equals(id));
     * }</pre>
     *
     * <p>The id matters if the name was used before. After {@link #onCommit} or {@link #afterTurn}, the new worker
     * appears a moment later, and until then this method returns the previous one. If jobs can overlap, make the id the
     * name, because {@code enlist} skips a name that is taken. Do not await a result by {@link #watch}, which can miss
     * a short job.
     *
     * <p>An empty result does not prove that the worker never existed. The store keeps an ended worker for
     * {@code keep-ended}, and up to a million of each kind. Without a store, only about 3,000 with small states are
     * kept. A long outage of the store, or a merge after a split, can also drop the record of an end, and so can any
     * later message that creates a worker of that name. The result can include an end that is not saved yet, which a
     * crash of all instances would undo.
     *
     * @throws WorkersUnavailableException if only the store could tell, and fails or does not answer within 10 s
     * @throws UnreadableStateException if the last state does not fit the type, or if the worker has finished with a
     *     state that was inexact or too large. The message has the cause
     */
    Optional<Ended<S>> findEnded(String name);

    /**
     * All workers, in no order. Workers that change meanwhile are returned in an earlier or in their later state.
     *
     * <p>The stream throws an {@link UnreadableStateException} when it reaches a state that does not fit the type. The
     * exception has the worker's name, for a repair with {@link #put}.
     */
    Stream<Status<S>> stream();

    /**
     * Returns one page of the workers that a query finds. A page is no snapshot of one moment, so a worker that changes
     * between two calls can be on both pages, or on none. To visit each worker, use {@link #stream}.
     *
     * <p>A query that names a field reads the states, and pauses in between, so that turns stay punctual.
     *
     * @param number from 0
     * @param size from 1 to 500
     * @throws WorkersUnavailableException also if the query has waited 10 s for others outside of a turn. At each
     *     instance, a kind has two queues: one for deep pages and queries with a field, and one for the rest. Each runs
     *     one query at a time
     * @throws UnreadableStateException if a state on this page does not fit the type
     */
    WorkerPage<S> page(WorkerQuery query, int number, int size);

    /** Counts the workers that a query finds. */
    long count(WorkerQuery query);

    /** Counts all workers by their {@link Status#instance}. Each worker counts once, also while it moves. */
    Map<String, Long> countByInstance();

    /**
     * Returns the {@linkplain Status#instance instance} that owns the worker of this name, or would own it if it were
     * enlisted now. It asks no other instance, so the answer can be out of date while workers move.
     */
    String instanceOf(String name);

    /**
     * Changes the state of a worker between two turns, and returns the new state. The function runs in the calling
     * thread and is retried on a conflict, so it must have no side effects. Waits for a running turn or message, up to
     * the timeout of the kind. It does not wait for the other messages in the mailbox.
     *
     * <p>If the schedule stays the same, the next turn keeps its time, except with {@link Schedule#once}. An update
     * resets the backoff, so a failing worker is then retried at once. But a worker that has {@linkplain Status#gaveUp
     * given up} still waits for {@link #resume}. A delay of {@link Turn#retryAfter} or {@link Turn#snooze} also stays,
     * unless the schedule changes. In these two cases, the failures of the turn stay too.
     *
     * <p>While the change waits for the store, the next turn waits too.
     *
     * <p>If an update from a turn is refused, the target begins no new turn for one second, so that the caller can
     * retry.
     *
     * @throws NoSuchElementException if there is no such worker
     * @throws UnreadableStateException if its state does not fit the type
     * @throws IllegalStateException if called from a turn while that worker is running: two turns could wait for each
     *     other
     * @throws WorkersUnavailableException if waiting callers hold all connections of a pool while a turn of this kind
     *     waits for one; see {@link #call}. Also during a deploy, if the change would lose a field that only
     *     {@linkplain Worker another version} knows
     */
    S update(String name, UnaryOperator<S> change);

    /**
     * Makes a turn due now, and returns false if there is no such worker or it is paused. During an attempt, it adds a
     * turn after the present one. Between two attempts of a failing turn, it only brings the retry forward. If an
     * attempt is running and then fails, its retry is due at once. The schedule stays, and an early retry does not
     * lengthen the backoff.
     *
     * <p>Several calls during one attempt add only one turn, and {@link Turn#finish} drops that turn.
     */
    boolean run(String name);

    /**
     * Pauses a worker until {@link #resume}, and returns false if there is none of this name. A turn that has begun
     * goes on.
     *
     * <p>No turn begins after this method or {@link #terminate} has returned, unless the worker is just moving to
     * another instance. A {@code @Transactional} turn begins when it asks for its connection, so its code can still
     * start later if the pool is exhausted.
     */
    boolean pause(String name);

    /**
     * Ends a pause, and returns false if there is no such worker. If the worker has given up, its turn gets
     * {@code max-attempts} new attempts, with the same {@link Turn#id}.
     */
    boolean resume(String name);

    /**
     * Removes a worker, and returns false if there is none of this name. Its waiting messages become dead letters. A
     * running attempt is interrupted, and its result is dropped. A new worker of this name waits until that attempt
     * ends. {@link #findEnded} still has the last state; {@link #erase} removes that too.
     */
    boolean terminate(String name);

    /**
     * {@linkplain #terminate Terminates} the workers that a query finds, and returns how many. It is not atomic, so
     * after an exception, some of them may be gone. To make a retry spare newer workers, use
     * {@link WorkerQuery#enlistedBefore}.
     *
     * @throws IllegalArgumentException if the query has a blank prefix or part of a name. Nothing is changed then
     */
    long terminateAll(WorkerQuery query);

    /**
     * Removes a worker and all that Dispatch keeps of it: its state, attempts, messages, dead letters and idempotency
     * keys, and the changes of {@link #onCommit} and {@link #afterTurn} that wait for it. The worker may live, have
     * ended, or be absent. When this method returns, no table and no instance has any of that, even after a crash. So
     * this method waits for the store, whatever {@code dispatch.store.acknowledge} says.
     *
     * <p>A running attempt is interrupted, as by {@link #terminate}, and its thread has the state until it returns. A
     * waiting {@link #call} fails. A {@link #watch} drops its last value with its next poll. The name is free
     * afterwards, and a new worker of that name handles old idempotency keys again.
     *
     * <p>Stop sending to the worker first. A later message can create it again by {@link Receiver#initial}, or become a
     * dead letter. So can a transaction or another worker's turn that is not stored yet. A change that overlaps this
     * call may be erased too, in whole or in part.
     *
     * <p>This method cannot reach the messages that the worker has sent to others, nor logs, traces, backups, and the
     * free space of the database. A restored backup brings the worker back. An instance that a network split has cut
     * off keeps its copy until it rejoins. Without a store, that merge can bring back dead letters, keys and the ended
     * worker. So erase again after a restore or a split.
     *
     * <p>The duration grows with the number of idempotency keys in the store, because they have no index by name.
     *
     * @throws WorkersUnavailableException if the worker may be only partly erased. Call this method again then
     * @throws IllegalStateException if called in a writing transaction
     */
    void erase(String name);

    /**
     * {@linkplain #erase Erases} the workers that a query finds, living or ended. Returns the number of names under
     * which something was kept. It is not atomic, so call it again after an exception.
     *
     * <p>If the query has only filters of names, this method also erases the dead letters, idempotency keys and waiting
     * changes of matching names that have no worker any more. A query with a field, a status or a time cannot find
     * those. If several workers have had the same name, the latest one decides.
     *
     * <p>A query with a field reads the stored state of each ended worker. The idempotency keys are scanned for all
     * names together, so this method is much faster than a loop.
     *
     * @throws IllegalArgumentException if the query has a blank prefix or part of a name. Nothing is changed then
     * @throws WorkersUnavailableException if the workers may be only partly erased
     * @throws IllegalStateException if called in a writing transaction
     */
    long eraseAll(WorkerQuery query);
}
