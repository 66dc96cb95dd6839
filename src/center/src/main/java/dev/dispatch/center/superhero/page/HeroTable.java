package dev.dispatch.center.superhero.page;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.center.web.HeroView;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.SnapshotPage;
import dev.dispatch.grid.roster.WorkerOrder;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One page of the table of superheroes. */
record HeroTable(HeroView view, SnapshotPage page, List<Row> rows) {
    private static final int PAGES_WITHOUT_INPUT = 3;
    private static final Set<String> NO_COUNTS = Set.of("name", "activity", "health", "center", "nextTurnAt");

    static HeroTable of(HeroView view, Sections from) {
        SnapshotPage page =
                from.registry().page(view.search(), view.order(), view.descending(), view.page(), view.size());
        List<PlannedTermination> planned = from.terminations().planned();
        Instant now = from.clusterClock().instant();
        return new HeroTable(
                view,
                page,
                page.content().stream()
                        .map(hero -> Row.of(hero, from.moves().origin(hero, now), planned))
                        .toList());
    }

    public List<Column> columns() {
        return Stream.of(
                        Stream.of(column("Name", "name"), column("Activity", "activity"), column("Health", "health")),
                        Figure.IN_TABLE.stream().map(figure -> column(figure.title(), figure.field())),
                        Stream.of(
                                column("Win rate", "winRate"),
                                column("Turns", "turns"),
                                column("Location", "center"),
                                column("Next turn", "nextTurnAt")))
                .flatMap(part -> part)
                .toList();
    }

    public @Nullable String first() {
        return view.page() == 0 ? null : href(0);
    }

    /** The page before this one; the last page if this one is beyond it. */
    public @Nullable String previous() {
        return view.page() == 0 ? null : href(Math.max(0, Math.min(view.page(), page.totalPages()) - 1));
    }

    public @Nullable String next() {
        return view.page() + 1 >= page.totalPages() ? null : href(view.page() + 1L);
    }

    public @Nullable String last() {
        return view.page() + 1 >= pages() ? null : href(pages() - 1L);
    }

    /** The number of pages that can be requested. */
    public int pages() {
        return (int) Math.min(page.totalPages(), Integer.MAX_VALUE / view.size());
    }

    public boolean hasPageInput() {
        return pages() > PAGES_WITHOUT_INPUT;
    }

    private String href(long page) {
        return view.onPage((int) page).href();
    }

    private Column column(String title, String field) {
        WorkerOrder order = new WorkerOrder(field);
        String sorted = order.equals(view.order()) ? (view.descending() ? "descending" : "ascending") : null;
        return new Column(title, view.sortedBy(order).href(), sorted, !NO_COUNTS.contains(field));
    }

    /**
     * The head of a column.
     *
     * @param href sorts by this column, or reverses the order
     * @param sorted the value of {@code aria-sort}; null if the table is sorted by another column
     * @param count whether it has counts, which are aligned
     */
    record Column(String title, String href, @Nullable String sorted, boolean count) {}

    /**
     * A row of the table.
     *
     * @param worker the hero with its name and times
     * @param center the city where the hero lives
     * @param origin the city from which the hero has just moved; null if it has not
     * @param ending the planned termination of the hero; null if there is none
     */
    record Row(
            WorkerSnapshot worker,
            Superhero hero,
            String center,
            @Nullable String origin,
            @Nullable PlannedTermination ending) {

        public List<Figure> figures() {
            return Figure.IN_TABLE;
        }

        public Instant nextTurnAt() {
            return Instant.ofEpochMilli(worker.nextTurnAt());
        }

        static Row of(LocatedWorker located, @Nullable String origin, List<PlannedTermination> planned) {
            WorkerSnapshot worker = located.worker();
            Superhero hero = Superhero.of(worker);
            return new Row(worker, hero, located.instance(), origin, PlannedTermination.of(worker, planned));
        }
    }
}
