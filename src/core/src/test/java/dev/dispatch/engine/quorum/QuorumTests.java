package dev.dispatch.engine.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.quorum.Peers.Peer;
import dev.dispatch.engine.quorum.Peers.Stance;
import dev.dispatch.engine.store.InstanceTable.Identity;
import dev.dispatch.engine.store.InstanceTable.Voters;
import dev.dispatch.engine.store.SimulatedTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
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
        Peers peers = ProxyFactory.getProxy(Peers.class, (MethodInterceptor)
                call -> switch (call.getMethod().getName()) {
                    case "members" -> members;
                    case "ask" -> CompletableFuture.completedFuture(answer);
                    default -> false;
                });
        try (SimulatedTable table = new SimulatedTable()) {
            Identity identity = new Identity(self, "shop", Set.of(), "here", "", 1);
            Heartbeat heartbeat = new Heartbeat(identity, table.instances(() -> {}, () -> 1), pid -> true, () -> 0);
            Quorum quorum = new Quorum(peers, heartbeat, true, () -> 0, () -> {}, () -> {});
            heartbeat.beat();
            quorum.answer(answer);

            quorum.step();

            assertThat(quorum.mandate().isGranted()).isEqualTo(!hasRejoined);
        }
    }
}
