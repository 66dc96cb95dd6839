package dev.dispatch.engine.turn;

import dev.dispatch.engine.shard.poll.Poll;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which polls with a shard wait for their answers. One poll is in flight at a time, and a retry replaces it after a
 * timeout.
 *
 * <p>A poll that has timed out may still bring turns. An overloaded instance gets all its answers late, and would take
 * no turns if it dropped them. So such a poll stays <em>overdue</em>. Its retry asks for no turns, and reports those of
 * the overdue poll as running. They are given back only if the retry is answered first.
 */
sealed interface PollState {
    record Idle() implements PollState {}

    record Sent(Poll inFlight) implements PollState {}

    record TimedOut(Poll overdue) implements PollState {}

    record Retried(Poll overdue, Poll inFlight) implements PollState {}

    default @Nullable Poll inFlight() {
        return null;
    }

    default @Nullable Poll overdue() {
        return null;
    }

    /** The only poll whose answer can bring turns. */
    default @Nullable Poll awaited() {
        return overdue() != null ? overdue() : inFlight();
    }

    default Poll.@Nullable Request awaitedRequest() {
        Poll awaited = awaited();
        return awaited == null ? null : awaited.request();
    }

    /** How many turns the awaited answer may bring. */
    default int requestedTurns() {
        Poll.Request request = awaitedRequest();
        return request == null ? 0 : request.limit();
    }

    default boolean awaits(Poll sent) {
        return isInFlight(sent) || isSame(sent, overdue());
    }

    default boolean isInFlight(Poll sent) {
        return isSame(sent, inFlight());
    }

    private static boolean isSame(Poll sent, @Nullable Poll other) {
        return other != null && other.firstToken() == sent.firstToken();
    }

    default PollState afterSending(Poll next) {
        return this instanceof TimedOut(Poll overdue) ? new Retried(overdue, next) : new Sent(next);
    }

    default PollState afterAnswer(Poll sent) {
        return this instanceof Retried retried && !isInFlight(sent) ? new Sent(retried.inFlight()) : new Idle();
    }

    default PollState afterTimeout() {
        return requestedTurns() > 0 ? new TimedOut(Objects.requireNonNull(awaited())) : new Idle();
    }
}
