package com.example.patterns;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/** A saga: books a flight, a hotel and a car, or cancels them in reverse order. */
@Component
@Kind("trips")
class TripSaga implements Worker<TripSaga.Trip> {
    private static final List<String> STEPS = List.of("flight", "hotel", "car");

    /** The attempts of a booking. {@code max-attempts} would also limit those of a cancellation. */
    private static final int ATTEMPTS = 3;

    /** Both methods must be idempotent for each reference. */
    interface Agency {
        /** Returns false if no retry can help, for example because the hotel is full. */
        boolean book(String item, String destination, String reference) throws Exception;

        /** Must accept a reference that is not booked, and refuse a booking of it that arrives late. */
        void cancel(String item, String reference) throws Exception;
    }

    enum Phase {
        BOOKING,
        BOOKED,
        CANCELLING,
        CANCELLED
    }

    /** A trip keeps the steps with which it has begun, so a deploy can change {@link #STEPS}. */
    record Trip(UUID id, String destination, Phase phase, int step, List<String> steps) {
        static Trip to(String destination) {
            Assert.isTrue(
                    StringUtils.hasText(destination) && destination.length() <= 200,
                    "A destination has 1 to 200 characters");
            return new Trip(UUID.randomUUID(), destination, Phase.BOOKING, 0, STEPS);
        }

        Trip with(Phase phase, int step) {
            return new Trip(id, destination, phase, step, steps);
        }
    }

    private final Agency agency;

    TripSaga(Agency agency) {
        this.agency = agency;
    }

    @Override
    public Trip turn(Trip trip, Turn turn) throws Exception {
        if (trip.phase() == Phase.BOOKED || trip.phase() == Phase.CANCELLED) {
            return trip;
        }
        turn.next(Duration.ZERO);
        int step = trip.step();
        String item = trip.steps().get(step);
        String reference = trip.id() + "-" + item;
        if (trip.phase() == Phase.CANCELLING) {
            agency.cancel(item, reference); // retried until it succeeds
            return step == 0 ? trip.with(Phase.CANCELLED, step) : trip.with(Phase.CANCELLING, step - 1);
        }
        if (turn.attempt() > ATTEMPTS || !agency.book(item, trip.destination(), reference)) {
            // Cancels this step too, because an attempt that timed out or crashed may have booked it
            return trip.with(Phase.CANCELLING, step);
        }
        return step == trip.steps().size() - 1 ? trip.with(Phase.BOOKED, step) : trip.with(Phase.BOOKING, step + 1);
    }
}
