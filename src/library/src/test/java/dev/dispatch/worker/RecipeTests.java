package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The recipes of {@code docs/library/workers.md}. */
class RecipeTests {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private final List<String> log = new ArrayList<>();
    private final Scooters scooters = new Scooters();

    record Trial(String mail, Instant end, boolean reminded) {}

    @Test
    void trialIsRemindedAndDowngraded() {
        TestWorkers<Trial> trials = new TestWorkers<>(
                new Worker<>() {
                    @Override
                    public Trial turn(Trial trial, Turn turn) {
                        if (trial.reminded()) {
                            log.add("downgrade " + turn.name() + " at " + turn.dueAt());
                            turn.finish();
                            return trial;
                        }
                        log.add("mail " + trial.mail() + " at " + turn.dueAt());
                        return new Trial(trial.mail(), trial.end(), true);
                    }

                    @Override
                    public Schedule schedule(Trial trial) {
                        return Schedule.at(
                                trial.reminded() ? trial.end() : trial.end().minus(Duration.ofDays(3)));
                    }
                },
                Trial.class,
                START);
        trials.enlist("Ada", new Trial("ada@example.org", trials.now().plus(Duration.ofDays(30)), false));
        trials.pass(Duration.ofDays(30));
        assertThat(log)
                .containsExactly(
                        "mail ada@example.org at 2027-01-28T00:00:00Z", "downgrade Ada at 2027-01-31T00:00:00Z");
        assertThat(trials.stream()).isEmpty();
    }

    @Test
    void updateCanMoveATimeBeforeTheLastTurn() {
        Instant start = Instant.parse("2027-01-01T00:00:00Z");
        List<Instant> turns = new ArrayList<>();
        Worker<Instant> alarm = new Worker<>() {
            @Override
            public Instant turn(Instant time, Turn turn) {
                turns.add(turn.dueAt());
                return time;
            }

            @Override
            public Schedule schedule(Instant time) {
                return Schedule.at(time);
            }
        };
        TestWorkers<Instant> alarms = new TestWorkers<>(alarm, Instant.class, start);
        alarms.enlist("Ada", start.plusSeconds(10));
        alarms.pass(Duration.ofDays(1));
        alarms.update("Ada", time -> start);
        alarms.pass(Duration.ofDays(1));
        assertThat(turns).containsExactly(start.plusSeconds(10), start);
    }

    class Scooters {
        void lock(String ride) {
            log.add("lock " + ride);
        }

        void releaseParking(String ride) {
            log.add("release the parking of " + ride);
        }
    }

    record Ride(Instant start, long minutes, Instant idleAt, Instant reservedUntil) {
        Instant nextMinute() {
            return start.plusSeconds(60 * minutes);
        }
    }

    record RideEnded(Instant at) implements WorkerMessage<Ride> {}

    class RideWorker implements Receiver<Ride, RideEnded> {
        @Override
        public Schedule schedule(Ride ride) {
            return Schedule.at(Collections.min(List.of(ride.nextMinute(), ride.idleAt(), ride.reservedUntil())));
        }

        @Override
        public Ride turn(Ride ride, Turn turn) {
            Predicate<Instant> isDue = time -> !time.isAfter(turn.dueAt());
            if (isDue.test(ride.idleAt())) {
                scooters.lock(turn.name());
            }
            if (isDue.test(ride.reservedUntil())) {
                scooters.releaseParking(turn.name());
            }
            return new Ride(
                    ride.start(),
                    isDue.test(ride.nextMinute()) ? ride.minutes() + 1 : ride.minutes(),
                    isDue.test(ride.idleAt()) ? Instant.MAX : ride.idleAt(),
                    isDue.test(ride.reservedUntil()) ? Instant.MAX : ride.reservedUntil());
        }

        @Override
        public Ride receive(Ride ride, RideEnded end, Turn turn) {
            turn.finish();
            long minutes = Duration.between(ride.start(), end.at()).toMinutes() + 1;
            return new Ride(ride.start(), minutes, ride.idleAt(), ride.reservedUntil());
        }
    }

    @ParameterizedTest
    @CsvSource({"60000, 60000", "60000, 62000", "120000, 0", "0.2, 0.7", "59999.5, 60000.5"})
    void rideMeetsEachDeadlineOnce(double idleMillis, double reservedMillis) {
        TestWorkers<Ride> rides = new TestWorkers<>(new RideWorker(), Ride.class, START);
        Instant idleAt = START.plusNanos((long) (idleMillis * 1e6));
        rides.enlist("S71", new Ride(START, 0, idleAt, START.plusNanos((long) (reservedMillis * 1e6))));

        rides.pass(Duration.ofSeconds(270));

        assertThat(log).containsExactlyInAnyOrder("lock S71", "release the parking of S71");
        assertThat(rides.find("S71").orElseThrow().state().minutes()).isEqualTo(5);
    }

    @Test
    void rideIsChargedByItsEndEvenIfTheMessageArrivesAfterTheNextMinute() {
        TestWorkers<Ride> rides = new TestWorkers<>(new RideWorker(), Ride.class, START);
        rides.enlist("S71", new Ride(START, 0, Instant.MAX, Instant.MAX));
        rides.pass(Duration.ofMillis(60_010));
        assertThat(rides.find("S71").orElseThrow().state().minutes()).isEqualTo(2);

        Ride ended = rides.call("S71", new RideEnded(START.plusMillis(59_980)));

        assertThat(ended.minutes()).isEqualTo(1);
    }
}
