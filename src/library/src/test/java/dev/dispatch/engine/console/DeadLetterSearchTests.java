package dev.dispatch.engine.console;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.model.value.MessageSelection;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.roster.WorkerSelection;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeadLetterSearchTests {
    @Test
    void mixedClusterRefusesTheSearchBeforeItAsksARoster() {
        Instances withoutFeatures = mock();
        KindClient<?> kind = mock();
        DeadLetterSearch search = new DeadLetterSearch(() -> withoutFeatures, Optional::empty);

        assertThatThrownBy(() -> search.narrow(kind, MessageSelection.deadLetters(WorkerSelection.matching("")), "S71"))
                .hasMessageContainingAll("409", "after the deploy");
        verifyNoInteractions(kind);
    }
}
