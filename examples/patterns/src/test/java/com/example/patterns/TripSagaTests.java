package com.example.patterns;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.patterns.TripSaga.Trip;
import dev.dispatch.worker.TestWorkers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TripSagaTests {
    private final List<String> requests = new ArrayList<>();

    /** Each element fails one request. */
    private final List<String> timeouts = new ArrayList<>();

    private final TripSaga.Agency agency = new TripSaga.Agency() {
        @Override
        public boolean book(String item, String destination, String reference) throws InterruptedException {
            serve(item);
            return !(item.equals("car") && destination.equals("Venice"));
        }

        @Override
        public void cancel(String item, String reference) throws InterruptedException {
            serve("cancel " + item);
        }
    };
    private final TestWorkers<Trip> trips = new TestWorkers<>(new TripSaga(agency), Trip.class, Instant.now());

    @Test
    void eachStepHasThreeAttempts() {
        timeouts.addAll(List.of("flight", "flight", "car", "car"));

        assertThat(travelTo("Lisbon")).isEqualTo(TripSaga.Phase.BOOKED);
        assertThat(requests).containsExactly("flight", "flight", "flight", "hotel", "car", "car", "car");
    }

    @Test
    void refusalUndoesTheStepsInReverseOrder() {
        assertThat(travelTo("Venice")).isEqualTo(TripSaga.Phase.CANCELLED);
        assertThat(requests).containsExactly("flight", "hotel", "car", "cancel car", "cancel hotel", "cancel flight");
    }

    @Test
    void stepWhoseLastAttemptTimesOutIsUndoneToo() {
        timeouts.addAll(Collections.nCopies(3, "hotel"));

        assertThat(travelTo("Lisbon")).isEqualTo(TripSaga.Phase.CANCELLED);
        assertThat(requests).containsExactly("flight", "hotel", "hotel", "hotel", "cancel hotel", "cancel flight");
    }

    @Test
    void compensationIsRetriedUntilItSucceeds() {
        timeouts.addAll(Collections.nCopies(12, "cancel hotel"));

        assertThat(travelTo("Venice")).isEqualTo(TripSaga.Phase.CANCELLED);
        assertThat(requests).hasSize(6 + 12).endsWith("cancel hotel", "cancel flight");
    }

    @Test
    void tripCancelsItsOwnStepsAfterADeployHasAddedAFirstOne() {
        trips.enlist(
                "Ada", new Trip(UUID.randomUUID(), "Venice", TripSaga.Phase.CANCELLING, 0, List.of("hotel", "car")));

        trips.pass(Duration.ZERO);

        assertThat(requests).containsExactly("cancel hotel");
    }

    private TripSaga.Phase travelTo(String destination) {
        trips.enlist("Ada", Trip.to(destination));
        trips.pass(Duration.ofDays(1));
        return trips.find("Ada").orElseThrow().state().phase();
    }

    private void serve(String request) throws InterruptedException {
        requests.add(request);
        if (timeouts.remove(request)) {
            throw new InterruptedException();
        }
    }
}
