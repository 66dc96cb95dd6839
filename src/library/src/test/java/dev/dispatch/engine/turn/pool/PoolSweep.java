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
import java.util.stream.IntStream;

/**
 * Measures how turns and the application share a pool, in virtual time. It sweeps the work, the size of the pool, the
 * part of it that the application keeps, and the time of a slow query, such as an import.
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
        /** Reports that fetch for 500 ms before their second query. */
        LATE_REPORTS,
        /** Reports that await eight queries at once. */
        PARALLEL_REPORTS,
        /** One endless turn that makes slow queries on eight threads. */
        DUMP,
        /** A backlog of turns that make a slow query, and then fetch for 500 ms. */
        FETCHES,
        /** A backlog of turns that read, fetch for 500 ms, and then write for as long as an import. */
        SYNCS,
        /** Syncs of which nine in ten write nothing. */
        UNEVEN_SYNCS
    }

    /** These begin when the other kinds have filled the pool. */
    private static final Set<Kind> LATECOMERS = Set.of(Kind.MAILS, Kind.CALLS, Kind.CHECKS, Kind.FETCHES);

    /** How the application uses the pool. */
    enum Requests {
        NONE,
        /** A hundred queries of a millisecond each second. */
        QUICK,
        /** A hundred queries a second, which need 40 % of the connections that the application does not keep. */
        SLOW
    }

    /** The application keeps {@code kept} connections of this pool for ever. */
    record Pool(int size, int kept) {}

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

    /** The gate cannot see whether these turns will ask again, or whose the queries on other threads are. */
    static final List<Mix> WITH_A_PAUSE_OR_OTHER_THREADS = List.of(
            new Mix(Requests.NONE, Kind.FETCHES),
            new Mix(Requests.QUICK, Kind.FETCHES),
            new Mix(Requests.SLOW, Kind.FETCHES),
            new Mix(Requests.QUICK, Kind.MAILS, Kind.CALLS),
            new Mix(Requests.QUICK, Kind.CRAWLS, Kind.CALLS),
            new Mix(Requests.QUICK, Kind.SYNCS),
            new Mix(Requests.SLOW, Kind.SYNCS),
            new Mix(Requests.QUICK, Kind.SYNCS, Kind.MAILS),
            new Mix(Requests.QUICK, Kind.UNEVEN_SYNCS),
            new Mix(Requests.QUICK, Kind.REPORTS),
            new Mix(Requests.SLOW, Kind.REPORTS),
            new Mix(Requests.QUICK, Kind.REPORTS, Kind.CALLS),
            new Mix(Requests.QUICK, Kind.LATE_REPORTS),
            new Mix(Requests.QUICK, Kind.PARALLEL_REPORTS),
            new Mix(Requests.NONE, Kind.DUMP, Kind.MAILS));

    /**
     * The result of one simulation.
     *
     * @param connections how many each backlog has held on average
     * @param turnsPerSecond how many turns of each backlog have ended
     * @param waitMillis the mean wait of each other kind
     * @param mostHeld the most connections that turns have held at once
     * @param requestWaitMillis the mean wait of the application's own queries
     */
    record Cell(
            Mix mix,
            int size,
            int kept,
            int holdMillis,
            Map<Kind, Double> connections,
            Map<Kind, Double> turnsPerSecond,
            Map<Kind, Double> waitMillis,
            int mostHeld,
            double requestWaitMillis) {}

    private PoolSweep() {}

    public static void main(String[] arguments) {
        List<Cell> cells = measure(WITH_ONE_CONNECTION, freePools(SIZES), HOLD_MILLIS);
        cells.addAll(measure(WITH_A_PAUSE_OR_OTHER_THREADS, partlyKeptPools(SIZES), List.of(2, 10, 100, 900, 5_000)));
        System.out.print(toTable(cells));
    }

    static String toTable(List<Cell> cells) {
        StringBuilder table = new StringBuilder("""
                | pool | kept | slow query, ms | mail, ms | requests | connections | turns a second | mean wait, ms \
                | wait of requests, ms |
                |---|---|---|---|---|---|---|---|---|
                """);
        for (Cell cell : cells) {
            table.append(String.format(
                    Locale.ROOT,
                    "| %d | %d | %d | %d | %s | %s | %s | %s | %.0f |\n",
                    cell.size(),
                    cell.kept(),
                    cell.holdMillis(),
                    cell.mix().mailMillis(),
                    cell.mix().requests(),
                    format(cell.connections()),
                    format(cell.turnsPerSecond()),
                    format(cell.waitMillis()),
                    cell.requestWaitMillis()));
        }
        return table.toString();
    }

    static List<Pool> freePools(List<Integer> sizes) {
        return sizes.stream().map(size -> new Pool(size, 0)).toList();
    }

    /** The application keeps any part of each pool but the whole. */
    static List<Pool> partlyKeptPools(List<Integer> sizes) {
        return sizes.stream()
                .flatMap(size -> IntStream.range(0, size).mapToObj(kept -> new Pool(size, kept)))
                .toList();
    }

    private static String format(Map<Kind, Double> figures) {
        return figures.entrySet().stream()
                .map(figure -> String.format(Locale.ROOT, "%s %.1f", figure.getKey(), figure.getValue()))
                .collect(Collectors.joining(", "));
    }

    static List<Cell> measure(List<Mix> mixes, List<Pool> pools, List<Integer> holdMillis) {
        List<Cell> cells = new ArrayList<>();
        for (Mix mix : mixes) {
            for (Pool pool : pools) {
                holdMillis.forEach(millis -> cells.add(measure(mix, pool.size(), pool.kept(), millis)));
            }
        }
        return cells;
    }

    static Cell measure(Mix mix, int size, int kept, int holdMillis) {
        PoolSimulation pool = new PoolSimulation(size);
        Map<Kind, Turns> started = new EnumMap<>(Kind.class);
        pool.hold(kept);
        if (mix.requests() != Requests.NONE) {
            pool.startRequests(mix.requests() == Requests.SLOW ? 4 * (size - kept) : 1);
        }
        if (mix.kinds().contains(Kind.CRAWLS)) {
            started.put(Kind.CRAWLS, pool.start(load(Kind.CRAWLS, mix, holdMillis), false));
        }
        pool.run(5_000);
        for (Kind kind : mix.kinds()) {
            if (!LATECOMERS.contains(kind)) {
                started.computeIfAbsent(kind, early -> pool.start(load(early, mix, holdMillis), false));
            }
        }
        pool.run(Math.max(4_000, holdMillis));
        for (Kind kind : mix.kinds()) {
            started.computeIfAbsent(kind, late -> pool.start(load(late, mix, holdMillis), late == Kind.CALLS));
        }
        pool.run(Math.max(10_000, 2 * holdMillis));

        Map<Kind, Double> connections = new EnumMap<>(Kind.class);
        Map<Kind, Double> turnsPerSecond = new EnumMap<>(Kind.class);
        Map<Kind, Double> waitMillis = new EnumMap<>(Kind.class);
        started.forEach((kind, turns) -> {
            if (turns.load.intervalMillis() == 0) {
                connections.put(kind, turns.connections());
                turnsPerSecond.put(kind, turns.endedPerSecond());
            } else {
                waitMillis.put(kind, turns.meanWaitMillis());
            }
        });
        return new Cell(
                mix,
                size,
                kept,
                holdMillis,
                connections,
                turnsPerSecond,
                waitMillis,
                pool.mostHeld(),
                pool.meanRequestWaitMillis());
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
            case REPORTS -> Load.backlog(2, 0).then(new Second(holdMillis, 1, 1, 1));
            case LATE_REPORTS -> Load.backlog(2, 500).then(new Second(holdMillis, 1, 1, 1));
            case PARALLEL_REPORTS -> Load.backlog(2, 0).then(new Second(holdMillis, 8, 1, 1));
            case DUMP -> Load.once(2).then(new Second(holdMillis, 8, Integer.MAX_VALUE, 1));
            case FETCHES -> Load.backlog(holdMillis, 500);
            case SYNCS -> Load.backlog(2, 500).then(new Second(holdMillis, 0, 1, 1));
            case UNEVEN_SYNCS -> Load.backlog(2, 500).then(new Second(holdMillis, 0, 1, 10));
        };
    }
}
