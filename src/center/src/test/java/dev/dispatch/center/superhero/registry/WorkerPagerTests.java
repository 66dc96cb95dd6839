package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.SnapshotPage;
import dev.dispatch.grid.registry.WorkerPager;
import dev.dispatch.grid.roster.WorkerOrder;
import dev.dispatch.grid.roster.WorkerSearch;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

@Slow
class WorkerPagerTests extends SharedClusterTest {
    /** Enough for {@code WorkerPager} to use samples for deep pages. */
    private static final int HEROES = 8_000;

    private static final int SIZE = 50;

    @Test
    void pagesEqualThoseOfAFullSort() {
        WorkerPager pager =
                new WorkerPager(gotham.bean(HeroRosterClient.class), Superhero.SORT_KEYS, new Semaphore(HEROES));
        gotham.registry().enlist(HEROES);
        for (int turn = 0; turn < 3; turn++) {
            cluster.pass(Duration.ofSeconds(4));
            cluster.beat();
        }
        List<LocatedWorker> all =
                gotham.registry().page("", WorkerOrder.NAME, false, 0, HEROES).content();
        assertThat(all).hasSize(HEROES);

        for (String field : WorkerOrder.fields(Superhero.SORT_KEYS)) {
            WorkerOrder order = new WorkerOrder(field);
            List<LocatedWorker> sorted = all.stream().sorted(fullOrder(order)).toList();
            for (int page : new int[] {0, 7, 90, 130, 159, 160}) {
                assertPage(pager, "", order, false, sorted, page);
            }
            List<LocatedWorker> matching = sorted.stream()
                    .filter(hero -> hero.worker().name().contains("7"))
                    .toList();
            for (int page : new int[] {2, 21, 50, 1_000}) {
                assertPage(pager, "7", order, false, matching, page);
            }
            List<LocatedWorker> reversed = new ArrayList<>(sorted);
            Collections.reverse(reversed);
            for (int page : new int[] {0, 3, 100, 159}) {
                assertPage(pager, "", order, true, reversed, page);
            }
        }
    }

    @Test
    void deepPagesAreRefusedWhileOthersAreSearched() {
        WorkerPager pager = new WorkerPager(gotham.bean(HeroRosterClient.class), Superhero.SORT_KEYS, new Semaphore(0));
        WorkerSearch query = new WorkerSearch("", WorkerOrder.NAME, false, null);

        assertThat(pager.page(query, 19, SIZE).totalElements()).isZero();
        assertThatThrownBy(() -> pager.page(query, 20, SIZE))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("Other pages far from the beginning are being searched");
    }

    private static void assertPage(
            WorkerPager pager,
            String search,
            WorkerOrder order,
            boolean descending,
            List<LocatedWorker> sorted,
            int number) {
        int from = Math.min(sorted.size(), number * SIZE);
        SnapshotPage page = pager.page(new WorkerSearch(search, order, descending, null), number, SIZE);
        assertThat(page.content())
                .as("page %d of '%s' by %s, descending %s", number, search, order, descending)
                .isEqualTo(sorted.subList(from, Math.min(sorted.size(), from + SIZE)));
        assertThat(page.totalElements()).isEqualTo(sorted.size());
    }

    private static Comparator<LocatedWorker> fullOrder(WorkerOrder order) {
        Comparator<LocatedWorker> ofHeroes =
                Comparator.comparing(LocatedWorker::worker, order.comparator(Superhero.SORT_KEYS));
        return order.equals(WorkerOrder.CENTER)
                ? Comparator.comparing(LocatedWorker::instance).thenComparing(ofHeroes)
                : ofHeroes;
    }
}
