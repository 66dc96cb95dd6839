package dev.dispatch.worker;

import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Enlists, finds and steers the workers of one kind, from any instance. Inject it by the type of the state, as in {@code Workers<Site>}; if
 * several kinds share that type, add {@code @Qualifier} with the name of the kind.
 *
 * <p>Names have 1 to 64 characters. Every method can throw a {@link WorkersUnavailableException} if the other instances do not answer
 * within ten seconds, if this instance is stopping or may not act, if the store rejects the worker, or if new states do not fit into the heaps.
 * The change may still be made then, but never twice.
 *
 * <p>When a method returns, its change survives the loss of one of several instances. With a store, the database has committed the change
 * by then, so it also survives a crash of all. While the store is away, methods return as soon as the backups have the change. The setting
 * {@code dispatch.store.acknowledge} chooses other rules.
 *
 * <p>A method throws an {@link IllegalArgumentException}, and changes nothing, if a new name is invalid, or if a state is too large or would not
 * come back equal from JSON.
 */
public interface Workers<S> {
    /** Enlists a worker, and returns false if the name is taken. */
    boolean enlist(String name, S state);

    /** Enlists workers whose names are free, and returns how many. Checks all names and states first. The first turns are spread over the interval of their schedule. */
    long enlist(Map<String, S> states);

    /**
     * Enlists a worker, or replaces its state between two turns without reading it. So it also repairs a state that cannot be read, and drops
     * fields that only another version knows. Waits for a running turn, as {@link #update} does.
     */
    default void put(String name, S state) {
        if (!enlist(name, state)) {
            update(name, before -> state);
        }
    }

    /** Puts a message into the mailbox of a worker. */
    default void send(String name, WorkerMessage<S> message) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement send(); TestWorkers does");
    }

    /** Sends a message, waits until it is handled, and returns the new state. */
    default S call(String name, WorkerMessage<S> message) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement call(); TestWorkers does");
    }

    /** Changes that take effect if and only if this attempt commits. */
    default OnCommit<S> afterTurn(Turn turn) {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement afterTurn(); TestWorkers does");
    }

    /** Changes that follow the present transaction of Spring. All other methods take effect at once, also if it rolls back. */
    default OnCommit<S> onCommit() {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement onCommit(); TestWorkers does");
    }

    /**
     * Returns a worker; empty if there is none of this name.
     *
     * @throws UnreadableStateException if its state does not fit the type
     */
    Optional<Status<S>> find(String name);

    /** All workers, in no order. Workers that change meanwhile are returned in an earlier or in their later state. Skips and logs workers whose state does not fit the type. */
    Stream<Status<S>> stream();

    /**
     * Changes the state of a worker between two turns, and returns the new state. The function runs in the calling thread and is retried
     * on a conflict, so it must have no side effects. Waits for a running turn, up to the timeout of the kind.
     *
     * @throws NoSuchElementException if there is no such worker
     * @throws UnreadableStateException if its state does not fit the type
     * @throws IllegalStateException if called from a turn while that worker is running: two turns could wait for each other
     */
    S update(String name, UnaryOperator<S> change);

    /**
     * Makes a turn due now, and returns false if there is no such worker or it is paused. During an attempt, it adds a turn after the present
     * one. Between two attempts of a failing turn, it only brings the retry forward. If an attempt is running and then fails, its
     * retry is due at once. The schedule stays, and an early retry does not lengthen the backoff.
     */
    boolean run(String name);

    /** Pauses a worker until {@link #resume}, and returns false if there is none of this name. A turn that has begun goes on. */
    boolean pause(String name);

    /** Ends a pause, and returns false if there is no such worker. */
    boolean resume(String name);

    /** Removes a worker, and returns false if there is none of this name. */
    boolean terminate(String name);
}
