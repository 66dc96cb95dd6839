package dev.dispatch.functional.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.functional.transactions.Shop.Append;
import dev.dispatch.functional.transactions.Shop.Note;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.OnCommit;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code pause} and {@code resume} keep their place among the other changes of {@code onCommit()} and
 * {@code afterTurn}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ParameterizedClass
@EnumSource(names = {"USUAL", "WITHOUT_STORE"})
@SuppressWarnings("NullAway.Init") // set for each variant
@Slow
class DeferredPauseTests {
    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Parameter
    Shop.Variant variant = Shop.Variant.USUAL;

    private Shop shop;

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void start() {
        String url = TestDatabase.POSTGRESQL.create(Path.of(""));
        shop = new Shop(dispatch, url, dispatch.pool(url), false, variant, "--dispatch.workers.notes.max-messages=2");
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void stop() {
        dispatch.close();
    }

    private void commit(boolean isTurn, Consumer<OnCommit<Note>> changes) {
        if (isTurn) {
            shop.inTurn(UUID.randomUUID().toString(), true, turn -> changes.accept(shop.notes.afterTurn(turn)));
        } else {
            shop.service.join(() -> changes.accept(shop.notes.onCommit()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void workerThatIsPausedWithItsCreationTakesNoTurnUntilItIsResumed(boolean isTurn) {
        List<String> names =
                IntStream.range(0, 40).mapToObj(number -> isTurn + " " + number).toList();
        shop.notes.enlist(names.getLast(), new Note("old"));

        commit(isTurn, later -> {
            names.subList(0, 20).forEach(name -> later.enlist(name, new Note("due")));
            names.subList(20, 40).forEach(name -> later.put(name, new Note("due")));
            names.forEach(later::pause);
        });

        await().untilAsserted(
                        () -> assertThat(names).map(shop::inMemory).allMatch(each -> each.startsWith("due, paused")));
        commit(isTurn, later -> names.forEach(later::resume));
        await().untilAsserted(() -> assertThat(names).map(shop::inMemory).containsOnly("turned"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fullMailboxOfAPausedWorkerDoesNotBlockItsResume(boolean isTurn) {
        String name = "Full " + isTurn;
        int messages = 150; // more than the relay reads for a worker that takes none
        shop.notes.enlist(name, new Note(""));

        commit(isTurn, later -> {
            later.pause(name);
            IntStream.range(0, messages).forEach(_ -> later.send(name, new Append(null)));
        });
        await().until(() -> shop.inMemory(name).contains("paused"));
        commit(isTurn, later -> later.resume(name));

        await().untilAsserted(() -> assertThat(shop.inMemory(name)).isEqualTo("+".repeat(messages)));
    }
}
