package dev.dispatch.engine.turn.pool;

import dev.dispatch.engine.turn.pool.PoolSimulation.Load;
import dev.dispatch.engine.turn.pool.PoolSimulation.Turns;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Measures how a backlog of imports shares a pool with other work, in virtual time. It sweeps that work, the size of
 * the pool, and the time for which an import holds its connection.
 */
public final class PoolSweep {
    private static final List<Integer> SIZES = List.of(2, 3, 4, 5, 9, 10, 20);
    private static final List<Integer> HOLD_MILLIS = List.of(5, 30, 90, 200, 500, 900, 1_100, 5_000, 25_000);

    enum Kind {
        IMPORTS,
        /** Imports of which nine in ten are brief. */
        UNEVEN_IMPORTS,
        /** A second backlog that is as slow as the imports. */
        EXPORTS,
        /** A backlog of turns that make one query, and then wait 200 ms. */
        MAILS,
        /** Twenty turns a second that make one query, and then wait 10 s. They begin before the imports. */
        CRAWLS,
        /** Four brief calls a second. */
        CALLS,
        /** Ten brief turns together, every two seconds. */
        CHECKS
    }

    /** The kinds of a cell. {@code hasRequests} says whether the application uses the pool too. */
    record Mix(List<Kind> kinds, int mailMillis, boolean hasRequests) {
        Mix(int mailMillis, Kind... kinds) {
            this(List.of(kinds), mailMillis, false);
        }
    }

    private static final List<Mix> MIXES = List.of(
            new Mix(0, Kind.IMPORTS),
            new Mix(2, Kind.IMPORTS, Kind.MAILS, Kind.CALLS),
            new Mix(30, Kind.IMPORTS, Kind.MAILS, Kind.CALLS),
            new Mix(100, Kind.IMPORTS, Kind.MAILS, Kind.CALLS),
            new Mix(2, Kind.IMPORTS, Kind.MAILS, Kind.CHECKS),
            new Mix(30, Kind.IMPORTS, Kind.MAILS, Kind.CHECKS),
            new Mix(100, Kind.IMPORTS, Kind.MAILS, Kind.CHECKS),
            new Mix(0, Kind.IMPORTS, Kind.CRAWLS),
            new Mix(0, Kind.IMPORTS, Kind.CALLS, Kind.CHECKS),
            new Mix(0, Kind.UNEVEN_IMPORTS, Kind.CALLS, Kind.CHECKS),
            new Mix(0, Kind.IMPORTS, Kind.EXPORTS, Kind.CALLS, Kind.CHECKS),
            new Mix(0, Kind.UNEVEN_IMPORTS, Kind.EXPORTS, Kind.CALLS, Kind.CHECKS),
            new Mix(List.of(Kind.IMPORTS, Kind.MAILS, Kind.CALLS), 30, true));

    /**
     * The result of one simulation.
     *
     * @param connections how many each backlog has held on average
     * @param waitMillis the mean wait of each other kind
     * @param mostHeld the most connections that turns have held at once
     */
    record Cell(
            Mix mix,
            int size,
            int holdMillis,
            Map<Kind, Double> connections,
            Map<Kind, Double> waitMillis,
            int mostHeld) {}

    private PoolSweep() {}

    public static void main(String[] arguments) {
        System.out.println("| pool | import, ms | mail, ms | requests | connections | mean wait, ms |");
        System.out.println("|---|---|---|---|---|---|");
        for (Cell cell : measure(SIZES, HOLD_MILLIS)) {
            System.out.printf(
                    "| %d | %d | %d | %s | %s | %s |%n",
                    cell.size(),
                    cell.holdMillis(),
                    cell.mix().mailMillis(),
                    cell.mix().hasRequests() ? "yes" : "no",
                    format(cell.connections()),
                    format(cell.waitMillis()));
        }
    }

    private static String format(Map<Kind, Double> figures) {
        return figures.entrySet().stream()
                .map(figure -> String.format(Locale.ROOT, "%s %.1f", figure.getKey(), figure.getValue()))
                .collect(Collectors.joining(", "));
    }

    static List<Cell> measure(List<Integer> sizes, List<Integer> holdMillis) {
        List<Cell> cells = new ArrayList<>();
        for (Mix mix : MIXES) {
            sizes.forEach(size -> holdMillis.forEach(millis -> cells.add(measure(mix, size, millis))));
        }
        return cells;
    }

    private static Cell measure(Mix mix, int size, int holdMillis) {
        PoolSimulation pool = new PoolSimulation(size);
        Map<Kind, Turns> started = new EnumMap<>(Kind.class);
        if (mix.hasRequests()) {
            pool.startRequests();
        }
        if (mix.kinds().contains(Kind.CRAWLS)) {
            started.put(Kind.CRAWLS, pool.start(load(Kind.CRAWLS, mix, holdMillis), false));
        }
        pool.run(5_000);
        for (Kind kind : mix.kinds()) {
            if (kind == Kind.IMPORTS || kind == Kind.UNEVEN_IMPORTS || kind == Kind.EXPORTS) {
                started.put(kind, pool.start(load(kind, mix, holdMillis), false));
            }
        }
        pool.run(Math.max(4_000, holdMillis));
        for (Kind kind : mix.kinds()) {
            started.computeIfAbsent(kind, late -> pool.start(load(late, mix, holdMillis), late == Kind.CALLS));
        }
        pool.run(Math.max(10_000, 2 * holdMillis));

        Map<Kind, Double> connections = new EnumMap<>(Kind.class);
        Map<Kind, Double> waitMillis = new EnumMap<>(Kind.class);
        started.forEach((kind, turns) -> {
            if (turns.load.intervalMillis() == 0) {
                connections.put(kind, turns.connections());
            } else {
                waitMillis.put(kind, turns.meanWaitMillis());
            }
        });
        return new Cell(mix, size, holdMillis, connections, waitMillis, pool.mostHeld());
    }

    private static Load load(Kind kind, Mix mix, int holdMillis) {
        return switch (kind) {
            case IMPORTS, EXPORTS -> Load.backlog(holdMillis, 0);
            case UNEVEN_IMPORTS -> new Load(holdMillis, 0, 0, 1, 10);
            case MAILS -> Load.backlog(mix.mailMillis(), 200);
            case CRAWLS -> new Load(2, 10_000, 50, 1, 1);
            case CALLS -> Load.every(250, 1, 2);
            case CHECKS -> Load.every(2_000, 10, 2);
        };
    }
}
