package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyMap;
import static org.mockito.Mockito.doCallRealMethod;
import static org.mockito.Mockito.doReturn;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.net.http.HttpResponse;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

/** Batches at a center whose heap seems to be nearly full. */
@CenterTest
@Slow
@DirtiesContext
class FullHeapTests {
    @MockitoSpyBean
    @SuppressWarnings("NullAway.Init")
    ClusterMember member;

    @MockitoSpyBean
    @SuppressWarnings("NullAway.Init")
    Workers<Superhero> heroes;

    private final Visitor program;
    private final String key = UUID.randomUUID().toString();

    FullHeapTests(Visitor program) {
        this.program = program;
    }

    @Test
    void batchThatDoesNotFitIsRefusedWith507BeforeItBegins() {
        doReturn(50L * Batches.BYTES_PER_HERO).when(member).freeBytes();

        HttpResponse<String> refused = request(51);

        assertThat(refused.statusCode()).isEqualTo(507);
        assertThat(refused.body())
                .contains("51 superheroes do not fit into the heaps of the centers; 50 more would fit");
        assertThat(heroes.count(WorkerQuery.all())).isZero();
    }

    @Test
    void repeatedRequestNeedsNoMemory() {
        int status = request(50).statusCode();
        doReturn(0L).when(member).freeBytes();

        assertThat(request(50).statusCode()).isEqualTo(status).isLessThan(300);
        assertThat(heroes.count(WorkerQuery.all())).isEqualTo(50);
    }

    @Test
    void batchThatRunsOutOfMemoryAnswers507AndGoesOnWhenItIsRepeated() {
        doCallRealMethod()
                .doThrow(new InsufficientMemoryException("The heaps are full"))
                .doCallRealMethod()
                .when(heroes)
                .enlist(anyMap());

        HttpResponse<String> refused = request(6_000);

        assertThat(refused.statusCode()).isEqualTo(507);
        assertThat(refused.body()).contains("The heaps are full. At least 5,000 of 6,000 superheroes were enlisted");
        assertThat(request(6_000).statusCode()).isLessThan(300);
        assertThat(heroes.count(WorkerQuery.all())).isEqualTo(6_000);
    }

    private HttpResponse<String> request(int count) {
        String body = "{\"count\": " + count + "}";
        return program.send(
                "POST", "/api/heroes/batch", body, "Content-Type", "application/json", "Idempotency-Key", key);
    }
}
