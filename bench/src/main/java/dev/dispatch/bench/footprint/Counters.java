package dev.dispatch.bench.footprint;

import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;

/** What Dispatch adds to the {@link PlainApplication}: one kind with one worker. */
public class Counters {

    public record Count(long turns) {}

    @Bean
    Counter counter() {
        return new Counter();
    }

    @Bean
    ApplicationRunner enlist(Workers<Count> counters) {
        return arguments -> counters.enlist("first", new Count(0));
    }

    static final class Counter implements Worker<Count> {

        @Override
        public Count turn(Count count, Turn turn) {
            return new Count(count.turns() + 1);
        }

        @Override
        public Schedule schedule(Count count) {
            return Schedule.every(Duration.ofSeconds(1));
        }
    }
}
