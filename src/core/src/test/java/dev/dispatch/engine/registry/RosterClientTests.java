package dev.dispatch.engine.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.WorkerCommand.EnlistWorkers;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Results;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.testing.TestSettings;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Calls during which the cluster loses an instance. */
class RosterClientTests {
    private long term = 1;
    private WorkerRoster roster = loaded();

    private WorkerRoster loaded() {
        WorkerRoster loaded = WorkerRoster.stored(term * 100);
        loaded.enter(term);
        return loaded;
    }

    /** Enlists a worker. After the first execution, a new term begins with what the failover leaves of the roster. */
    private int enlistDuring(UnaryOperator<WorkerRoster> failover) {
        Instances instances = mock();
        when(instances.areEnough()).thenReturn(true);
        when(instances.mandate()).then(call -> new Mandate(Mandate.State.GRANTED, term, 1, ""));
        Rosters rosters = mock();
        when(rosters.submit(anyInt(), any())).then(call -> {
            Object answer = call.<RosterCommand<?>>getArgument(1).run(roster);
            if (term == 1) {
                term = 2;
                roster = failover.apply(roster);
            }
            return completedFuture(answer);
        });
        Results ada = Results.of(List.of(Result.ofNew("Ada", new byte[] {1}, Deadline.planned(1, 1))));
        return new RosterClient(rosters, instances, mock(), TestSettings.of())
                .execute(0, new EnlistWorkers(UUID.randomUUID(), ada, 1));
    }

    @Test
    void callIsAcknowledgedIfItsRosterGoesOn() {
        assertThat(enlistDuring(same -> same)).isEqualTo(1);
    }

    /** The repeated command finds the name taken. An update would find a conflict, and be made twice. */
    @Test
    void outcomeIsUnknownIfTheRosterIsLoadedWithTheChange() {
        assertUnknownAfter(lost -> {
            WorkerRoster stored = loaded();
            lost.living().forEach(stored::restore);
            return stored;
        });
    }

    @Test
    void commandIsNotRepeatedOnALoadedRoster() {
        assertUnknownAfter(lost -> loaded());

        assertThat(roster.names()).isEmpty();
    }

    @Test
    void outcomeIsUnknownIfTheRosterIsMergedWithTheStore() {
        assertUnknownAfter(stale -> (WorkerRoster) stale.refreshed(loaded()));
    }

    private void assertUnknownAfter(UnaryOperator<WorkerRoster> failover) {
        assertThatThrownBy(() -> enlistDuring(failover))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageEndingWith("the change may or may not have been made");
    }
}
