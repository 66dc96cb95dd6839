package dev.dispatch.engine.turn.pool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.turn.pool.PoolSweep.Cell;
import dev.dispatch.engine.turn.pool.PoolSweep.Kind;
import dev.dispatch.engine.turn.pool.PoolSweep.Mix;
import dev.dispatch.engine.turn.pool.PoolSweep.Requests;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the rule of the gate promises in each cell of the sweep. {@code bin/measure pool-sweep} prints more cells. */
class PoolSweepTests {
    private static final List<Cell> CELLS = measure(PoolSweep.WITH_ONE_CONNECTION);

    private static final List<Cell> WITH_A_SECOND_CONNECTION = measure(PoolSweep.WITH_A_SECOND_CONNECTION);

    /** Turns get only one connection of a pool of two, so that pool has no reserve. */
    private static final List<Cell> BESIDE_ONE_SLOW_KIND = CELLS.stream()
            .filter(cell -> cell.size() > 2 && !cell.mix().kinds().contains(Kind.EXPORTS))
            .toList();

    private static List<Cell> measure(List<Mix> mixes) {
        return PoolSweep.measure(mixes, List.of(2, 3, 5, 10, 20), List.of(5, 30, 200, 900, 5_000));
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
        assertThat(WITH_A_SECOND_CONNECTION)
                .filteredOn(cell -> cell.mix().requests() == Requests.QUICK)
                .isNotEmpty()
                .allMatch(cell -> cell.requestWaitMillis() < 5);
    }

    /** Turns may always have a quarter of the pool, which can be all that a busy application has left. */
    @Test
    void busyApplicationWaitsAtMostForOneSecondConnection() {
        assertThat(WITH_A_SECOND_CONNECTION)
                .filteredOn(cell -> cell.mix().requests() == Requests.BUSY)
                .isNotEmpty()
                .allMatch(cell -> cell.requestWaitMillis() < cell.holdMillis());
    }

    private static int share(Cell cell) {
        return PoolSweep.share(cell.size());
    }
}
