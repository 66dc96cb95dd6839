package dev.dispatch.engine.turn.pool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.turn.pool.PoolSweep.Cell;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the gate achieves in each cell of the sweep. {@code bin/measure pool-sweep} prints the cells. */
class PoolSweepTests {
    private static final List<Cell> CELLS = PoolSweep.measure(List.of(2, 3, 10, 20));

    /** Turns get only one connection of a pool of two, so that pool has no reserve. */
    private static final List<Cell> WITH_RESERVE =
            CELLS.stream().filter(cell -> cell.size() > 2).toList();

    @Test
    void importsDoNotStarveMails() {
        // One connection serves 500 mails in a second. Imports that are quick themselves alternate with the mails
        assertThat(WITH_RESERVE).allMatch(cell -> cell.mails() > Math.min(300, 0.8 * cell.imports()));
        assertThat(WITH_RESERVE).filteredOn(cell -> cell.holdMillis() >= 30).allMatch(cell -> cell.mails() > 300);
    }

    @Test
    void callsDoNotWaitForImports() {
        assertThat(WITH_RESERVE).allMatch(cell -> cell.callWaitMillis() < Math.min(200, 20 + cell.holdMillis() / 6.0));
        assertThat(CELLS).filteredOn(cell -> cell.size() >= 10).allMatch(cell -> cell.callWaitMillis() < 1);
    }

    @Test
    void importsGiveUpLittleMoreThanTheReserve() {
        assertThat(CELLS).allMatch(cell -> connections(cell, cell.imports()) > 0.65 * Math.max(1, share(cell) - 1));
    }

    @Test
    void shortImportsUseTheReserveWhileOtherKindsAreIdle() {
        assertThat(CELLS)
                .filteredOn(cell -> cell.holdMillis() <= 900)
                .allMatch(cell -> connections(cell, cell.importsAlone()) > share(cell) - 0.5);
    }

    private static int share(Cell cell) {
        return cell.size() - Math.max(1, cell.size() / 5);
    }

    private static double connections(Cell cell, double importsPerSecond) {
        return importsPerSecond * cell.holdMillis() / 1_000;
    }
}
