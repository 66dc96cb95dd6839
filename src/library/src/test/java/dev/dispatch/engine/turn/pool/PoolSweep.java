package dev.dispatch.engine.turn.pool;

import dev.dispatch.engine.turn.pool.PoolSimulation.Load;
import dev.dispatch.engine.turn.pool.PoolSimulation.Second;
import dev.dispatch.engine.turn.pool.PoolSimulation.Turns;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        CHECKS,
        /** A backlog of turns that make one query, and then await a query as slow as an import on another thread. */
        REPORTS,
        /** A backlog of turns that read, fetch for 500 ms, and then write for as long as an import. */
        SYNCS
    }

    private static final Set<Kind> SLOW_BACKLOGS =
            Set.of(Kind.IMPORTS, Kind.UNEVEN_IMPORTS, Kind.EXPORTS, Kind.REPORTS, Kind.SYNCS);

    /** How the application uses the pool. */
    enum Requests {
        NONE,
        /** A hundred queries of a millisecond each second. */
        QUICK,
        /** A hundred queries a second, which need 40 % of the pool. */
        SLOW,
        /** Like {@link #QUICK}, while the application holds the whole share of the turns. */
        BUSY
    }

    /** The work of a cell. */
    record Mix(List<Kind> kinds, int mailMillis, Requests requests) {
        Mix(int mailMillis, Kind... kinds) {
            this(List.of(kinds), mailMillis, Requests.NONE);
        }

        Mix(Requests requests, Kind... kinds) {
            this(List.of(kinds), 30, requests);
        }
    }

    static final List<Mix> WITH_ONE_CONNECTION = List.of(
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
            new Mix(Requests.SLOW, Kind.IMPORTS, Kind.MAILS, Kind.CALLS));

    static final List<Mix> WITH_A_SECOND_CONNECTION = List.of(
            new Mix(Requests.QUICK, Kind.REPORTS),
            new Mix(Requests.QUICK, Kind.REPORTS, Kind.CALLS),
            new Mix(Requests.BUSY, Kind.REPORTS),
            new Mix(Requests.BUSY, Kind.SYNCS));

    /** The price of the rule: the gate cannot tell these turns from those that take a second connection. */
    private static final List<Mix> BESIDE_A_BUSY_APPLICATION =
            List.of(new Mix(Requests.BUSY, Kind.MAILS, Kind.CALLS), new Mix(Requests.BUSY, Kind.CRAWLS, Kind.CALLS));

    /**
     * The result of one simulation.
     *
     * @param connections how many each backlog has held on average
     * @param waitMillis the mean wait of each other kind
     * @param mostHeld the most connections that turns have held at once
     * @param requestWaitMillis the mean wait of the application's own queries
     */
    record Cell(
            Mix mix,
            int size,
            int holdMillis,
            Map<Kind, Double> connections,
            Map<Kind, Double> waitMillis,
            int mostHeld,
            double requestWaitMillis) {}

    private PoolSweep() {}

    public static void main(String[] arguments) {
        System.out.println(
                "| pool | import, ms | mail, ms | requests | connections | mean wait, ms | wait of requests, ms |");
        System.out.println("|---|---|---|---|---|---|---|");
        List<Mix> mixes = Stream.of(WITH_ONE_CONNECTION, WITH_A_SECOND_CONNECTION, BESIDE_A_BUSY_APPLICATION)
                .flatMap(List::stream)
                .toList();
        for (Cell cell : measure(mixes, SIZES, HOLD_MILLIS)) {
            System.out.printf(
                    "| %d | %d | %d | %s | %s | %s | %.0f |%n",
                    cell.size(),
                    cell.holdMillis(),
                    cell.mix().mailMillis(),
                    cell.mix().requests(),
                    format(cell.connections()),
                    format(cell.waitMillis()),
                    cell.requestWaitMillis());
        }
    }

    private static String format(Map<Kind, Double> figures) {
        return figures.entrySet().stream()
                .map(figure -> String.format(Locale.ROOT, "%s %.1f", figure.getKey(), figure.getValue()))
                .collect(Collectors.joining(", "));
    }

    static List<Cell> measure(List<Mix> mixes, List<Integer> sizes, List<Integer> holdMillis) {
        List<Cell> cells = new ArrayList<>();
        for (Mix mix : mixes) {
            sizes.forEach(size -> holdMillis.forEach(millis -> cells.add(measure(mix, size, millis))));
        }
        return cells;
    }

    private static Cell measure(Mix mix, int size, int holdMillis) {
        PoolSimulation pool = new PoolSimulation(size);
        Map<Kind, Turns> started = new EnumMap<>(Kind.class);
        if (mix.requests() != Requests.NONE) {
            pool.hold(mix.requests() == Requests.BUSY ? share(size) : 0);
            pool.startRequests(mix.requests() == Requests.SLOW ? 4 * size : 1);
        }
        if (mix.kinds().contains(Kind.CRAWLS)) {
            started.put(Kind.CRAWLS, pool.start(load(Kind.CRAWLS, mix, holdMillis), false));
        }
        pool.run(5_000);
        for (Kind kind : mix.kinds()) {
            if (SLOW_BACKLOGS.contains(kind)) {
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
        return new Cell(mix, size, holdMillis, connections, waitMillis, pool.mostHeld(), pool.meanRequestWaitMillis());
    }

    /** How many connections of a pool are not the application's. */
    static int share(int size) {
        return size - Math.max(1, size / 5);
    }

    private static Load load(Kind kind, Mix mix, int holdMillis) {
        return switch (kind) {
            case IMPORTS, EXPORTS -> Load.backlog(holdMillis, 0);
            case UNEVEN_IMPORTS -> new Load(holdMillis, 0, 0, 1, 10, null);
            case MAILS -> Load.backlog(mix.mailMillis(), 200);
            case CRAWLS -> new Load(2, 10_000, 50, 1, 1, null);
            case CALLS -> Load.every(250, 1, 2);
            case CHECKS -> Load.every(2_000, 10, 2);
            case REPORTS -> Load.backlog(2, 0).then(new Second(holdMillis, true));
            case SYNCS -> Load.backlog(2, 500).then(new Second(holdMillis, false));
        };
    }
}
