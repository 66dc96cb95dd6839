package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.functional.transactions.CallerOperation.Column;
import dev.dispatch.functional.transactions.Shop.Append;
import dev.dispatch.functional.transactions.Shop.Note;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Turn;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crosses each {@link CallerOperation} with each {@link CallerPlace}, in a turn and outside of one, with a commit and
 * with a rollback. The expected verdicts are those of the table in the manual. Each operation has a worker of its own,
 * so one visit to a place tries all of them. {@link CallerTableTests} finds the operations that have no row.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ParameterizedClass(name = "{0}, JPA: {1}")
@CsvSource({"POSTGRESQL, false", "POSTGRESQL, true", "SQLITE, false", "SQLITE, true"})
@Slow
class CallerContextTests {
    /** The other places are variants of these, or cannot be in a turn. */
    private static final Set<CallerPlace> IN_TURNS = EnumSet.of(
            CallerPlace.NOWHERE,
            CallerPlace.WRITING,
            CallerPlace.OTHER_DATABASE,
            CallerPlace.WITHOUT_STORE,
            CallerPlace.READ_ONLY,
            CallerPlace.SUSPENDED,
            CallerPlace.LISTENER,
            CallerPlace.REACTIVE);

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @TempDir
    static Path folder = Path.of("");

    @Parameter(0)
    TestDatabase database = TestDatabase.POSTGRESQL;

    @Parameter(1)
    boolean isJpa;

    private final Map<Shop.Variant, Shop> shops = new EnumMap<>(Shop.Variant.class);
    private int visits;

    @AfterParameterizedClassInvocation(injectArguments = false)
    void stop() {
        dispatch.close();
        shops.clear();
    }

    static Stream<Arguments> cases() {
        return Stream.of(CallerPlace.values())
                .flatMap(place -> Stream.of(false, true)
                        .filter(isInTurn -> !isInTurn || IN_TURNS.contains(place))
                        .flatMap(isInTurn ->
                                Stream.of(true, false).map(commits -> Arguments.of(place, isInTurn, commits))));
    }

    @ParameterizedTest(name = "{0}, in a turn: {1}, commits: {2}")
    @MethodSource("cases")
    void eachOperationDoesWhatTheManualSays(CallerPlace place, boolean isInTurn, boolean commits) {
        Shop shop = shops.computeIfAbsent(place.variant, variant -> {
            String url = database.createAsRecommended(folder);
            return new Shop(dispatch, url, dispatch.pool(url), isJpa, variant);
        });
        String visit = "visit " + ++visits + ": ";
        List<CallerOperation> operations = CallerOperation.ALL.stream()
                .filter(each -> isInTurn || each.column() != Column.AFTER_TURN)
                .toList();
        prepare(shop, visit, operations);
        Map<String, Throwable> failures = new ConcurrentHashMap<>();
        // In a listener, erase gives up the lock of SQLite, which the others must meet
        Map<Boolean, List<CallerOperation>> groups =
                operations.stream().collect(partitioningBy(each -> each.name().equals("erase")));
        Consumer<@Nullable Turn> tryAll =
                turn -> List.of(groups.getOrDefault(true, List.of()), groups.getOrDefault(false, List.of()))
                        .forEach(group -> place.enter(shop, commits, () -> {
                            for (CallerOperation each : group) {
                                Throwable failure = catchThrowable(() -> {
                                    each.action().run(shop.notes, turn, each.worker(visit));
                                    if (each.column() == Column.ON_COMMIT
                                            && place.cell(3).equals("deferred")
                                            && place.variant == Shop.Variant.USUAL) {
                                        assertThat(shop.outbox())
                                                .as("in the transaction")
                                                .contains(each.worker(visit));
                                    }
                                });
                                Optional.ofNullable(failure).ifPresent(thrown -> failures.put(each.name(), thrown));
                            }
                        }));

        if (isInTurn) {
            shop.inTurn(visit + "caller", commits, tryAll);
        } else {
            tryAll.accept(null);
        }

        Map<String, String> expected = new LinkedHashMap<>();
        for (CallerOperation each : operations) {
            String verdict = verdict(shop, place, isInTurn, each);
            checkRefusal(place, each, verdict, failures.get(each.name()));
            boolean takesEffect = verdict.equals("runs") || (verdict.equals("deferred") && commits);
            expected.put(each.worker(visit), takesEffect ? each.after() : each.before());
        }
        // A change that is wrongly under way is either still in the outbox, or in memory
        await().until(shop::outbox, List::isEmpty);
        await().untilAsserted(() -> {
            assertThat(expected)
                    .allSatisfy((name, row) ->
                            assertThat(shop.inMemory(name)).as(name).isEqualTo(row.replace("ended", "absent")));
            assertThat(expected)
                    .allSatisfy((name, row) -> assertThat(shop.inStore(name).orElse(row))
                            .as("%s in the store", name)
                            .isEqualTo(row));
        });
        // A call follows all messages that still wait in a mailbox
        operations.stream()
                .filter(each -> each.after().endsWith("+"))
                .map(each -> each.worker(visit))
                .forEach(name -> assertThat(
                                shop.notes.call(name, new Append(null)).text())
                        .as(name)
                        .isEqualTo(expected.get(name) + "+"));
    }

    private static void prepare(Shop shop, String visit, List<CallerOperation> operations) {
        Map<String, Note> workers = new HashMap<>();
        operations.stream()
                .filter(each -> !each.before().equals("absent"))
                .forEach(each -> workers.put(each.worker(visit), new Note("old")));
        shop.notes.enlist(workers);
        operations.stream()
                .filter(each -> each.before().endsWith("paused"))
                .forEach(each -> shop.notes.pause(each.worker(visit)));
    }

    /** The cell of the manual's table, with the rules that stand below it. */
    private static String verdict(Shop shop, CallerPlace place, boolean isInTurn, CallerOperation operation) {
        if (isInTurn && (operation.column() == Column.CALL || operation.name().equals("send without a key"))) {
            return "refused";
        }
        String verdict = switch (operation.column()) {
            case READ -> "runs";
            case PLAIN -> place.cell(1);
            case CALL -> place.cell(2);
            case ON_COMMIT -> place.cell(3);
            case AFTER_TURN -> "deferred";
        };
        boolean needsLock = operation.column() != Column.READ && verdict.equals("runs");
        return needsLock && shop.isSqlite() && place.locksSqlite() ? "refused" : verdict;
    }

    private static void checkRefusal(
            CallerPlace place, CallerOperation operation, String verdict, @Nullable Throwable failure) {
        if (!verdict.equals("refused")) {
            assertThat(failure).as(operation.name()).doesNotThrowAnyException();
            return;
        }
        assertThat(failure)
                .as(operation.name())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageMatching("\\S+ of notes is not allowed .+, because .+; .+");
        if (String.valueOf(Objects.requireNonNull(failure).getMessage()).contains("; use onCommit()")) {
            assertThat(place.cell(3)).as("the remedy of %s", operation.name()).isEqualTo("deferred");
        }
    }
}
