package dev.dispatch.engine.client;

import dev.dispatch.engine.shard.common.WorkerName;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.schedule.Timing;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.engine.state.UnplacedFieldsException;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the names, states and messages that a caller passes, and encodes them. Each error message names the worker.
 */
record WorkerEncoder<S>(WorkerKind<S> kind) {

    /** A new worker that has no deadline yet. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record CheckedWorker(String name, byte[] state, Timing timing) {

        /** {@code position} is the worker's place in its batch, from 0 to 1, by which periodic turns are spread. */
        NewWorker enlistedAt(long now, double position, @Nullable String trace) {
            return new NewWorker(name, state, timing.afterEnlistment(now, position), trace);
        }
    }

    /** Checks the name of a worker that may be new. */
    String checkName(String name) {
        Objects.requireNonNull(name, "The name of a worker is null");
        return withNameInErrors(name, () -> WorkerName.requireNormal(name));
    }

    /** Checks the name of a worker that should exist. */
    String checkLookup(String name) {
        return withNameInErrors(name, () -> WorkerName.requireUnchanged(name));
    }

    /** Checks and encodes a new worker. */
    CheckedWorker check(String givenName, S state) {
        String name = checkName(givenName);
        requireState(name, state);
        return withNameInErrors(name, () -> new CheckedWorker(name, kind.write(state), kind.timing(state)));
    }

    Message newMessage(String givenName, WorkerMessage<S> message, long now, Message.@Nullable Caller caller) {
        String name = checkName(givenName);
        return withNameInErrors(name, () -> kind.newMessage(name, message, now, caller));
    }

    /** Null if a message creates no worker of this name. */
    @Nullable
    NewWorker initialWorker(String name, long now) {
        return withNameInErrors(name, () -> Optional.ofNullable(kind.initialWorker(name, now)))
                .orElse(null);
    }

    byte[] encode(String name, S state) {
        requireState(name, state);
        return withNameInErrors(name, () -> kind.write(state));
    }

    /** Encodes a changed state, and keeps the fields of {@code before} that this version does not know. */
    byte[] encode(String name, S state, Decoded<S> before) {
        try {
            return withNameInErrors(name, () -> kind.write(name, state, before));
        } catch (UnplacedFieldsException e) {
            throw new WorkersUnavailableException(
                    "'%s' (%s) is not updated. %s. Retry after the deploy, or give the objects in its state an 'id'"
                            .formatted(name, kind.name(), e.getMessage()),
                    null);
        }
    }

    private void requireState(String name, S state) {
        Objects.requireNonNull(state, () -> "The state of " + name + " is null");
    }

    /** Adds the name of the worker to the message of a failed check. */
    private <T> T withNameInErrors(String name, Supplier<T> check) {
        try {
            return check.get();
        } catch (IllegalArgumentException e) {
            String shown = name.codePointCount(0, name.length()) > WorkerName.MAX_LENGTH
                    ? name.substring(0, name.offsetByCodePoints(0, WorkerName.MAX_LENGTH)) + "…"
                    : name;
            throw new IllegalArgumentException(
                    "'%s' (%s): %s"
                            .formatted(shown.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?"), kind.name(), e.getMessage()),
                    e);
        }
    }
}
