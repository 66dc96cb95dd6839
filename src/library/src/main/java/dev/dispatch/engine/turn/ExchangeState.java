package dev.dispatch.engine.turn;

import dev.dispatch.engine.model.value.Exchange;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which exchanges with a roster wait for their answers. One exchange is in flight at a time, and a retry replaces it
 * after a timeout.
 *
 * <p>An exchange that has timed out may still bring turns. An overloaded instance gets all its answers late, and would
 * take no turns if it dropped them. So such an exchange stays <em>overdue</em>. Its retry asks for no turns, and
 * reports those of the overdue exchange as running. They are given back only if the retry is answered first.
 */
sealed interface ExchangeState {
    ExchangeState IDLE = new Idle();

    record Idle() implements ExchangeState {}

    record Sent(Exchange inFlight) implements ExchangeState {}

    record TimedOut(Exchange overdue) implements ExchangeState {}

    record Retried(Exchange overdue, Exchange inFlight) implements ExchangeState {}

    default @Nullable Exchange inFlight() {
        return null;
    }

    default @Nullable Exchange overdue() {
        return null;
    }

    /** The only exchange whose answer can bring turns. */
    default @Nullable Exchange awaited() {
        return overdue() != null ? overdue() : inFlight();
    }

    default Exchange.@Nullable Request awaitedRequest() {
        Exchange awaited = awaited();
        return awaited == null ? null : awaited.request();
    }

    /** How many turns the awaited answer may bring. */
    default int requestedTurns() {
        Exchange.Request request = awaitedRequest();
        return request == null ? 0 : request.limit();
    }

    default boolean awaits(Exchange sent) {
        return isInFlight(sent) || isSame(sent, overdue());
    }

    default boolean isInFlight(Exchange sent) {
        return isSame(sent, inFlight());
    }

    private static boolean isSame(Exchange sent, @Nullable Exchange other) {
        return other != null && other.firstToken() == sent.firstToken();
    }

    default ExchangeState afterSending(Exchange next) {
        return this instanceof TimedOut(Exchange overdue) ? new Retried(overdue, next) : new Sent(next);
    }

    default ExchangeState afterAnswer(Exchange sent) {
        return this instanceof Retried retried && !isInFlight(sent) ? new Sent(retried.inFlight()) : IDLE;
    }

    default ExchangeState afterTimeout() {
        return requestedTurns() > 0 ? new TimedOut(Objects.requireNonNull(awaited())) : IDLE;
    }
}
