package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.Selections;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.worker.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A turn that a caller asks for skips the rounds, in a kind whose repeating workers wait for them. */
class PromptTurnsTests {
    private static final int JOBS = 20;
    private static final int ROUNDS_PER_SECOND = 8;

    private final LoopFixture loop = new LoopFixture();
    private final List<String> jobs = new ArrayList<>();

    @BeforeEach
    void startBusyKind() {
        SplittableRandom random = new SplittableRandom(1);
        loop.shard = Shard.stored(ShardVersion.NONE, 1);
        loop.committer = mock();
        loop.settings.put("await-store", "false"); // this store saves only when a test says so
        loop.schedule = state -> Schedule.once();
        loop.onTurn = turn -> {
            if (turn.name().startsWith("Site")) {
                turn.next(Duration.ofMillis(random.nextInt(2_000, 6_000)));
            } else {
                jobs.add(turn.name());
            }
        };
        IntStream.range(0, 1_000).forEach(number -> loop.enlist("Site " + number));
        save();
        loop.start();
        loop.pass(4_000);
        loop.polls = 0;
    }

    private void save() {
        ShardCheckpoint checkpoint = loop.shard.checkpoint();
        if (checkpoint != null) {
            loop.shard.compare(checkpoint.from(), checkpoint.to(), 0);
        }
        loop.settle();
    }

    @Test
    void jobBeginsAtOnceAndItsResultSharesALaterPoll() {
        for (int job = 1; job <= JOBS; job++) {
            loop.pass(1_000 / JOBS);
            loop.enlist("Job " + job);
            loop.settle();
            assertThat(jobs).hasSize(job);
        }

        assertThat(loop.polls).isLessThanOrEqualTo(JOBS + ROUNDS_PER_SECOND);
    }

    @Test
    void jobOfAWaitingCallerBeginsWithItsSave() {
        for (int job = 1; job <= JOBS; job++) {
            String name = "Job " + job;
            loop.shard.commands().runAwaited(() -> {
                loop.enlist(name);
                return 1;
            });
            loop.pass(1_000 / JOBS);
            assertThat(jobs).doesNotContain(name);
            save();
            assertThat(jobs).contains(name);
        }

        assertThat(loop.polls).isLessThanOrEqualTo(JOBS + ROUNDS_PER_SECOND);
    }

    @Test
    void jobOfACallerWhoseClockIsAheadBeginsAtItsDeadline() {
        for (int job = 1; job <= JOBS; job++) {
            loop.now += 3;
            loop.enlist("Job " + job);
            loop.now -= 3;
            loop.pass(2);
            assertThat(jobs).hasSize(job - 1);
            loop.pass(1);
            assertThat(jobs).hasSize(job);
        }
    }

    @Test
    void floodOfPastDeadlinesSharesPolls() {
        loop.schedule = state -> Schedule.at(Instant.EPOCH);
        for (int job = 1; job <= 600; job++) {
            loop.enlist("Job " + job);
            loop.pass(4);
        }
        loop.pass(200);

        assertThat(jobs).hasSize(600);
        assertThat(loop.polls).isLessThan(500);
    }

    @Test
    void runBeginsATurnAtOnce() {
        loop.enlist("Ada");
        for (int turns = 2; turns <= 5; turns++) {
            loop.pass(310);
            loop.shard
                    .commands()
                    .control(UUID.randomUUID(), Selections.containing("Ada"), CommandHandler.Control.RUN, loop.now);
            loop.settle();
            assertThat(jobs).hasSize(turns);
        }
    }

    @Test
    void savesForWhichNobodyWaitsAddNoPoll() {
        for (int save = 0; save < 100; save++) {
            loop.pass(10);
            ShardVersion stored = loop.shard.saveLog().storedVersion();
            loop.shard.compare(stored, stored, 0);
            save();
        }

        assertThat(loop.polls).isEqualTo(ROUNDS_PER_SECOND);
    }
}
