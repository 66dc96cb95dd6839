package dev.dispatch.worker;

import static dev.dispatch.worker.Notebook.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Notebook.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.Assert;

/** What the listener of a watch gets. {@code WatchPollerTests} has the threads. */
@ExtendWith(OutputCaptureExtension.class)
class WatchTests {
    private static final AtomicBoolean knowsOddNumbers = new AtomicBoolean(true);

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final Notebook notebook = new Notebook();
    private final TestWorkers<String> workers = new TestWorkers<>(notebook, String.class, START);
    private final List<String> seen = new ArrayList<>();

    private void record(Optional<Status<String>> found) {
        seen.add(found.map(status -> status.state()
                        + (status.paused() ? " paused" : "")
                        + (status.lastFailure() == null ? "" : " failing"))
                .orElse("absent"));
    }

    private void change(Runnable change) {
        change.run();
        workers.pass(Duration.ZERO);
    }

    @Test
    void listenerGetsTheFirstValueAndEachKindOfChangeUntilItsWatchIsClosed() {
        WorkerWatch watch = workers.watch("Ada L", this::record);
        change(() -> workers.enlist("Bob", "b"));
        change(() -> workers.enlist("Ada L", "a"));
        change(() -> workers.send("Ada L", new Note("b")));
        change(() -> workers.pause("Ada L"));
        change(() -> workers.resume("Ada L"));
        notebook.actions.put(".", Notebook::fail);
        change(() -> workers.run("Ada L"));
        change(() -> workers.terminate("Ada L"));
        change(() -> workers.enlist("Ada L", "new"));
        watch.close();
        change(() -> workers.terminate("Ada L"));

        assertThat(seen).containsExactly("absent", "a", "ab", "ab paused", "ab", "ab failing", "absent", "new");
    }

    @Test
    void passShowsEachTurn() {
        notebook.schedule = state -> Schedule.every(Duration.ofDays(1));
        workers.enlist("Ada", "");
        workers.watch("Ada", this::record);

        workers.pass(Duration.ofDays(2));

        assertThat(seen).containsExactly("", ".", "..", "...");
    }

    @Test
    void retriesWithTheSameFailureAndMessagesWithoutEffectAreNoChange() {
        notebook.actions.put(".", Notebook::fail);
        workers.enlist("Ada", "a");
        workers.run("Ada");
        workers.send("Ada", new Note(""));
        workers.watch("Ada", this::record);

        workers.pass(Duration.ofHours(1));

        assertThat(seen).containsExactly("a", "a failing");
    }

    @Test
    void workerThatHasEndedBeforeTheFirstReadIsFoundAsEnded() {
        notebook.actions.put("done", Turn::finish);
        workers.call("Ada", new Note("done"));

        change(() -> workers.watch(
                "Ada",
                found -> seen.add(found.map(Status::state)
                        .orElseGet(() -> "ended: "
                                + workers.findEnded("Ada").orElseThrow().state()))));

        assertThat(seen).containsExactly("ended: done");
    }

    @Test
    void listenerMayCallItsWorker() {
        workers.watch("Ada", found -> {
            record(found);
            if (found.isEmpty()) {
                workers.call("Ada", new Note("a"));
            }
        });

        workers.pass(Duration.ZERO);
        workers.pass(Duration.ZERO);

        assertThat(seen).containsExactly("absent", "a");
    }

    @Test
    void listenerThatThrowsIsClosedAndOthersGoOn(CapturedOutput log) {
        workers.watch("Ada", found -> {
            seen.add("thrown");
            throw new IllegalStateException("The viewer has left");
        });
        change(() -> workers.watch("Ada", this::record));
        change(() -> workers.enlist("Ada", "a"));

        assertThat(seen).containsExactly("thrown", "absent", "a");
        assertThat(log)
                .containsOnlyOnce("A watch of Ada (test) is closed, because its listener has thrown "
                        + "IllegalStateException: The viewer has left");
    }

    @Test
    void assertionInAListenerFailsTheTest() {
        workers.watch("Ada", found -> assertThat(found).isPresent());

        assertThatThrownBy(() -> workers.pass(Duration.ZERO)).isInstanceOf(AssertionError.class);
    }

    record Basket(List<Integer> numbers) {
        Basket {
            Assert.isTrue(knowsOddNumbers.get() || numbers.stream().allMatch(each -> each % 2 == 0), "Odd");
        }
    }

    private final TestWorkers<Basket> baskets = new TestWorkers<>((basket, turn) -> basket, Basket.class, START);

    private void recordNumbers(Optional<Status<Basket>> found) {
        seen.add(found.orElseThrow().state().numbers().toString());
    }

    @Test
    void listenersShareNoState() {
        baskets.enlist("Ada", new Basket(List.of(1)));
        baskets.watch("Ada", found -> found.orElseThrow().state().numbers().add(2));
        baskets.watch("Ada", this::recordNumbers);

        baskets.pass(Duration.ZERO);

        assertThat(seen).containsExactly("[1]");
    }

    @Test
    void watchSkipsAStateThatCannotBeRead(CapturedOutput log) {
        baskets.enlist("Ada", new Basket(List.of(1)));
        baskets.pause("Ada");
        baskets.watch("Ada", this::recordNumbers);
        knowsOddNumbers.set(false);
        try {
            baskets.pass(Duration.ZERO);
            baskets.put("Ada", new Basket(List.of(2)));
            baskets.pass(Duration.ZERO);
        } finally {
            knowsOddNumbers.set(true);
        }

        assertThat(seen).containsExactly("[2]");
        assertThat(log).containsOnlyOnce("A watch of Ada (test) skips a state that cannot be read");
    }
}
