package dev.dispatch.engine.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.membership.Peers.Stance;
import dev.dispatch.engine.store.InstanceTable.Voters;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;

class RoundTests {
    @Test
    void onlyTheSilentMemberIsAskedAgain() {
        UUID silent = new UUID(0, 1);
        UUID prompt = new UUID(0, 2);
        Stance stance = new Stance(prompt, 1, Voters.NONE, List.of(), Set.of(), true, false, 0);
        List<Object> asked = new ArrayList<>();
        Peers peers = ProxyFactory.getProxy(Peers.class, (MethodInterceptor) call -> {
            asked.add(call.getArguments()[0]);
            return asked.size() == 1 ? new CompletableFuture<>() : CompletableFuture.completedFuture(stance);
        });
        Round round = new Round(peers, List.of(silent, prompt), stance, 0);

        round.remind(TimeUnit.MILLISECONDS.toNanos(499));
        assertThat(round.answers()).isNotDone();
        round.remind(TimeUnit.MILLISECONDS.toNanos(500));

        assertThat(round.answers()).isCompletedWithValue(List.of(stance, stance));
        assertThat(asked).containsExactly(silent, prompt, silent);
    }
}
