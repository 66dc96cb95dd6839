package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class MinimumCentersTests {
    private static final int COMMANDS = 20;

    @RegisterExtension
    final TestCluster cluster = new TestCluster("dispatch.cluster.minimum-centers=2");

    @Test
    void centerThatIsCutOffAnswersQueriesAndAcknowledgesNoCommand() {
        TestCenter capitol = cluster.start("Gotham", "Metropolis", "Capitol").get(2);
        for (int i = 0; i < COMMANDS; i++) {
            capitol.enlist("Old " + i);
        }
        cluster.awaitSafe();
        List<Runnable> commands = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            int number = i;
            commands.add(() -> capitol.enlist("New " + number));
            commands.add(() -> capitol.registry().terminate("Old " + number));
        }
        commands.add(() -> capitol.registry().terminate(WorkerSelection.matching("Old")));

        cluster.cut(capitol);
        List<CompletableFuture<Void>> answers = commands.stream()
                .map(command -> CompletableFuture.runAsync(command, task -> new Thread(task).start()))
                .toList();

        assertThat(answers)
                .as("sent before it knows")
                .allSatisfy(answer -> assertThat(answer)
                        .failsWithin(Duration.ofMinutes(1))
                        .withThrowableThat()
                        .withCauseInstanceOf(WorkersUnavailableException.class)
                        .withMessageContaining("Fewer than 2 centers are active; the change may or may not"));
        var before = capitol.everybody();
        cluster.patrol(Duration.ofSeconds(8));
        assertThat(capitol.everybody()).as("no turns").isEqualTo(before).isNotEmpty();
        assertThatThrownBy(() -> capitol.enlist("Robin"))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("Fewer than 2 centers");
    }
}
