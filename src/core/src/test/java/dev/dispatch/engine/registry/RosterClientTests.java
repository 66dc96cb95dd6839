package dev.dispatch.engine.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.hazelcast.core.IndeterminateOperationStateException;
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
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Calls during which the cluster loses an instance. */
class RosterClientTests {
    private long term = 1;
    private WorkerRoster roster = loaded();

    /** The term of an instance that has joined later. */
    private long joinedIn;

    /** What the caller gets instead of the first answer. */
    private UnaryOperator<CompletableFuture<Object>> firstAnswer = UnaryOperator.identity();

    /** Whether the caller learns of the new term. */
    private boolean isInformed = true;

    private WorkerRoster loaded() {
        WorkerRoster loaded = WorkerRoster.stored(term * 100);
        loaded.enter(term);
        return loaded;
    }

    /** Enlists a worker. After the first execution, a new term begins with what the failover leaves of the roster. */
    private int enlistDuring(UnaryOperator<WorkerRoster> failover) {
        Instances instances = mock();
        when(instances.areEnough()).thenReturn(true);
        when(instances.mandate()).then(call -> {
            long known = isInformed ? term : 1;
            return new Mandate(Mandate.State.GRANTED, known, Math.max(known, joinedIn), 1, "");
        });
        Rosters rosters = mock();
        when(rosters.submit(anyInt(), any())).then(call -> {
            CompletableFuture<Object> answer =
                    completedFuture(call.<RosterCommand<?>>getArgument(1).process(Map.entry(0, roster)));
            if (term > 1) {
                return answer;
            }
            term = Math.max(term, joinedIn) + 1;
            roster = failover.apply(roster);
            return firstAnswer.apply(answer);
        });
        Results ada = Results.of(List.of(Result.ofNew("Ada", new byte[] {1}, Deadline.planned(1, 1))));
        return new RosterClient(rosters, instances, mock(), TestSettings.of())
                .execute(0, new EnlistWorkers(UUID.randomUUID(), ada, 1));
    }

    @Test
    void callIsAcknowledgedIfItsRosterGoesOn() {
        assertThat(enlistDuring(same -> same)).isEqualTo(1);
    }

    @Test
    void callIsAcknowledgedIfALaterInstanceHasLoadedItsRoster() {
        joinedIn = 1_000;
        roster = WorkerRoster.stored(100);
        roster.enter(joinedIn);

        assertThat(enlistDuring(same -> same)).isEqualTo(1);
    }

    @Test
    void callIsAcknowledgedIfItHasOnlyWaitedForTheLoad() {
        roster.retire(term);

        assertThat(enlistDuring(stale -> loaded())).isEqualTo(1);
    }

    @Test
    void retryInTheOldTermIsNotExecutedOnALoadedRoster() {
        isInformed = false;
        firstAnswer = lost -> CompletableFuture.failedFuture(new IndeterminateOperationStateException("lost"));

        assertUnknownAfter(lost -> loaded());

        assertThat(roster.names()).isEmpty();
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
