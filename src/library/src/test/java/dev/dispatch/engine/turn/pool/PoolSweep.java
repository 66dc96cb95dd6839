package dev.dispatch.engine.turn.pool;

import dev.dispatch.engine.turn.pool.PoolSimulation.Load;
import dev.dispatch.engine.turn.pool.PoolSimulation.Turns;
import java.util.List;
import java.util.Locale;

/**
 * Measures how a backlog of imports shares a pool with a backlog of mails and with calls, in virtual time. It sweeps
 * the size of the pool, and the time for which an import holds its connection.
 */
public final class PoolSweep {
    private static final List<Integer> SIZES = List.of(2, 3, 4, 5, 9, 10, 20);

    /** Dense around the thresholds of the gate. */
    private static final List<Integer> HOLD_MILLIS =
            List.of(5, 10, 18, 20, 22, 25, 30, 40, 50, 70, 90, 100, 110, 200, 500, 900, 1_000, 1_100, 5_000, 25_000);

    private static final Load MAILS = new Load(2, 200, 0);
    private static final Load CALLS = new Load(2, 0, 250);

    /** The rates are turns per second. {@code importsAlone} is the rate before the mails and calls begin. */
    record Cell(int size, int holdMillis, double importsAlone, double imports, double mails, double callWaitMillis) {}

    private PoolSweep() {}

    public static void main(String[] arguments) {
        System.out.println("| pool | hold, ms | imports/s alone | imports/s | mails/s | mean wait of a call, ms |");
        System.out.println("|---|---|---|---|---|---|");
        for (Cell cell : measure(SIZES)) {
            System.out.printf(
                    Locale.ROOT,
                    "| %d | %d | %.2f | %.2f | %.1f | %.0f |%n",
                    cell.size(),
                    cell.holdMillis(),
                    cell.importsAlone(),
                    cell.imports(),
                    cell.mails(),
                    cell.callWaitMillis());
        }
    }

    static List<Cell> measure(List<Integer> sizes) {
        return sizes.stream()
                .flatMap(size -> HOLD_MILLIS.stream().map(holdMillis -> measure(size, holdMillis)))
                .toList();
    }

    private static Cell measure(int size, int holdMillis) {
        PoolSimulation pool = new PoolSimulation(size);
        Turns imports = pool.start(new Load(holdMillis, 0, 0), false);
        pool.run(Math.max(4_000, holdMillis));
        double importsAlone = imports.perSecond();

        Turns mails = pool.start(MAILS, false);
        Turns calls = pool.start(CALLS, true);
        pool.run(Math.max(15_000, 2 * holdMillis));
        return new Cell(size, holdMillis, importsAlone, imports.perSecond(), mails.perSecond(), calls.meanWaitMillis());
    }
}
