package dev.dispatch.engine.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.membership.Peers.Peer;
import dev.dispatch.engine.membership.Peers.Stance;
import dev.dispatch.engine.store.InstanceTable.Identity;
import dev.dispatch.engine.store.InstanceTable.Voters;
import dev.dispatch.engine.store.SimulatedTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;

/** Races that the simulator of workers meets too rarely. */
class QuorumTests {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void majorityActsUnlessAnotherMemberKnowsOfOneThatWasNotAsked(boolean hasRejoined) {
        UUID self = new UUID(0, 1);
        UUID asked = new UUID(0, 2);
        Voters voters = new Voters(1, Set.of(self, asked, new UUID(0, 3)));
        Map<UUID, Peer> members = Map.of(self, new Peer(self, true), asked, new Peer(asked, true));
        Stance answer = new Stance(
                asked, 0, voters, List.of(), hasRejoined ? voters.processes() : members.keySet(), true, false, 0);

        try (SimulatedTable table = new SimulatedTable()) {
            Quorum quorum = quorum(self, table, () -> members, answer);

            assertThat(quorum.mandate().isGranted()).isEqualTo(!hasRejoined);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void instanceTellsOfItsResignationOnlyIfItMayAct(boolean hasLostMandate) {
        UUID self = new UUID(0, 1);
        UUID asked = new UUID(0, 2);
        Voters voters = new Voters(1, Set.of(self, asked, new UUID(0, 3)));
        Map<UUID, Peer> both = Map.of(self, new Peer(self, true), asked, new Peer(asked, true));
        AtomicReference<Map<UUID, Peer>> members = new AtomicReference<>(both);
        Stance answer = new Stance(asked, 0, voters, List.of(), both.keySet(), true, false, 0);

        try (SimulatedTable table = new SimulatedTable()) {
            Quorum quorum = quorum(self, table, members::get, answer);
            assertThat(quorum.mandate().isGranted()).isTrue();
            if (hasLostMandate) {
                members.set(Map.of(self, new Peer(self, true)));
                quorum.step();
                assertThat(quorum.mandate().isDenied()).isTrue();
            }

            quorum.resign();

            assertThat(quorum.answer(answer).hasResigned()).isEqualTo(!hasLostMandate);
        }
    }

    /** A quorum after its first step, whose questions all get the same answer. */
    private static Quorum quorum(UUID self, SimulatedTable table, Supplier<Map<UUID, Peer>> members, Stance answer) {
        Peers peers = ProxyFactory.getProxy(Peers.class, (MethodInterceptor)
                call -> switch (call.getMethod().getName()) {
                    case "members" -> members.get();
                    case "ask" -> CompletableFuture.completedFuture(answer);
                    default -> false;
                });
        Identity identity = new Identity(self, "shop", Set.of(), "here", "", 1);
        Heartbeat heartbeat = new Heartbeat(identity, table.instances(() -> {}, () -> 1), pid -> true, () -> 0);
        Quorum quorum = new Quorum(peers, heartbeat, true, () -> 0, () -> {}, () -> {});
        heartbeat.beat();
        quorum.answer(answer);
        quorum.step();
        return quorum;
    }
}
