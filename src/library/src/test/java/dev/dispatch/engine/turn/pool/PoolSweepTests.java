package dev.dispatch.engine.turn.pool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.turn.pool.PoolSweep.Cell;
import dev.dispatch.engine.turn.pool.PoolSweep.Kind;
import dev.dispatch.engine.turn.pool.PoolSweep.Mix;
import dev.dispatch.engine.turn.pool.PoolSweep.Pool;
import dev.dispatch.engine.turn.pool.PoolSweep.Requests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What the rule of the gate promises in each cell of the sweep. {@code bin/measure pool-sweep} prints more cells. */
class PoolSweepTests {
    private static final List<Integer> SIZES = List.of(2, 3, 5, 10, 20);
    private static final List<Integer> HOLD_MILLIS = List.of(5, 30, 200, 900, 5_000);
    private static final List<Cell> CELLS =
            PoolSweep.measure(PoolSweep.WITH_ONE_CONNECTION, PoolSweep.freePools(SIZES), HOLD_MILLIS);

    /** Turns get only one connection of a pool of two, so that pool has no reserve. */
    private static final List<Cell> BESIDE_ONE_SLOW_KIND = CELLS.stream()
            .filter(cell -> cell.size() > 2 && !cell.mix().kinds().contains(Kind.EXPORTS))
            .toList();

    /** Any change of the rule shows here as the cells that gain and lose. Judge those before you replace the file. */
    @Test
    void ruleDecidesAsItDid() throws IOException {
        List<Integer> millis = List.of(10, 900);
        List<Pool> pools = PoolSweep.freePools(List.of(2, 5, 10));
        List<Cell> cells = PoolSweep.measure(PoolSweep.WITH_ONE_CONNECTION, pools, millis);
        List<Pool> partlyKept = List.of(new Pool(2, 1), new Pool(5, 3), new Pool(10, 6), new Pool(10, 8));
        cells.addAll(PoolSweep.measure(PoolSweep.WITH_A_PAUSE_OR_OTHER_THREADS, pools, millis));
        cells.addAll(PoolSweep.measure(PoolSweep.WITH_A_PAUSE_OR_OTHER_THREADS, partlyKept, millis));

        Path today = Files.writeString(Path.of("src/library/target/pool-sweep.md"), PoolSweep.toTable(cells));

        assertThat(today).hasSameTextualContentAs(Path.of("src/library/src/test/resources/pool-sweep.md"));
    }

    @Test
    void noBacklogStarvesBesideOneSlowKind() {
        assertThat(BESIDE_ONE_SLOW_KIND)
                .allMatch(cell -> Collections.min(cell.connections().values()) >= fewestConnections(cell));
    }

    /** Requests leave little more than one connection of a pool of three, and two backlogs and the calls share it. */
    private static double fewestConnections(Cell cell) {
        return cell.size() == 3 && cell.mix().requests() == Requests.SLOW ? 1 / 3.0 : 0.5;
    }

    @Test
    void occasionalTurnsAndCallsHardlyWaitBesideOneSlowKind() {
        assertThat(BESIDE_ONE_SLOW_KIND)
                .allMatch(cell -> cell.waitMillis().values().stream().allMatch(millis -> millis < 100));
    }

    @Test
    void callsHardlyWaitBesideTwoSlowKindsIfTheyCanBorrow() {
        assertThat(CELLS)
                .filteredOn(cell -> cell.size() >= 10)
                .allMatch(cell -> cell.waitMillis().getOrDefault(Kind.CALLS, 0.0) < 100);
    }

    @Test
    void equalBacklogsDifferByAtMostOneConnection() {
        assertThat(CELLS)
                .filteredOn(cell -> cell.mix().kinds().containsAll(List.of(Kind.IMPORTS, Kind.EXPORTS)))
                .isNotEmpty()
                .allMatch(cell -> Collections.max(cell.connections().values())
                                - Collections.min(cell.connections().values())
                        <= 1);
    }

    @Test
    void backlogsLeaveOnlyTheReserveIdle() {
        assertThat(CELLS)
                .filteredOn(cell -> cell.mix().requests() == Requests.NONE && cell.size() > 2)
                .allMatch(cell -> cell.connections().values().stream().reduce(0.0, Double::sum) > share(cell) - 1.5);
    }

    @Test
    void turnsBorrowAtMostOneConnectionAndNeverTheLast() {
        assertThat(CELLS).allMatch(cell -> cell.mostHeld() <= Math.min(share(cell) + 1, cell.size() - 1));
    }

    @Test
    void applicationHardlyWaitsBesideTurnsThatAwaitAQueryOnAnotherThread() {
        List<Mix> mixes =
                List.of(new Mix(Requests.QUICK, Kind.REPORTS), new Mix(Requests.QUICK, Kind.REPORTS, Kind.CALLS));

        assertThat(PoolSweep.measure(mixes, PoolSweep.freePools(SIZES), HOLD_MILLIS))
                .allMatch(cell -> cell.requestWaitMillis() < 5);
    }

    /** Turns may always have a quarter of the pool, which can be all that a busy application has left. */
    @ParameterizedTest
    @EnumSource(names = {"REPORTS", "LATE_REPORTS", "SYNCS"})
    void busyApplicationWaitsAtMostForOneSecondConnection(Kind kind) {
        List<Pool> busy = SIZES.stream()
                .map(size -> new Pool(size, PoolSweep.share(size)))
                .toList();

        assertThat(PoolSweep.measure(List.of(new Mix(Requests.QUICK, kind)), busy, HOLD_MILLIS))
                .allMatch(cell -> cell.requestWaitMillis() < cell.holdMillis());
    }

    /** At most 500 turns a second would be possible with a query of 2 ms, and 20 with one of 100 ms. */
    @ParameterizedTest
    @CsvSource({"2, 1, 2, 350", "10, 8, 2, 350", "10, 6, 100, 15"})
    void turnsThatNeverAskAgainUseWhatTheApplicationLeaves(int size, int kept, int queryMillis, int turnsPerSecond) {
        Cell cell = PoolSweep.measure(new Mix(Requests.NONE, Kind.FETCHES), size, kept, queryMillis);

        assertThat(cell.turnsPerSecond().get(Kind.FETCHES)).isGreaterThan(turnsPerSecond);
    }

    @Test
    void noKindStopsBesideALongTurnThatQueriesOnEightThreads() {
        List<Mix> mixes = List.of(new Mix(Requests.NONE, Kind.DUMP, Kind.MAILS));

        assertThat(PoolSweep.measure(mixes, PoolSweep.partlyKeptPools(List.of(2, 3, 4, 5, 10)), List.of(10, 100)))
                .allMatch(cell -> cell.turnsPerSecond().getOrDefault(Kind.MAILS, 0.0) >= 1);
    }

    private static int share(Cell cell) {
        return PoolSweep.share(cell.size());
    }
}
