package dev.dispatch.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import dev.dispatch.engine.model.roster.WorkerOrder;
import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class WorkerPagerTests {
    @Test
    void deepPagesAreRefusedWhileOthersAreSearched() {
        WorkerPager pager = new WorkerPager(mock(), mock(), new Semaphore(0));
        WorkerSearch query = new WorkerSearch("", WorkerOrder.NAME, false, null, null);

        assertThat(pager.page(query, 19, 50).totalElements()).isZero();
        assertThatThrownBy(() -> pager.page(query, 20, 50))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("Other pages far from the beginning are being searched");
    }
}
