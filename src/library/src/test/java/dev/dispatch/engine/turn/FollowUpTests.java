package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.Mockito.mock;

import dev.dispatch.engine.client.beans.TurnRollbackInterceptor;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;

class FollowUpTests {
    private final LoopFixture loop = new LoopFixture();

    private static OutboxRow run(String name) {
        return new OutboxRow(0, new ShardId("mails", 0), OutboxRow.Operation.RUN, 0, name, null, null);
    }

    private List<String> targets() {
        return loop.shard
                .mail()
                .followUps()
                .all()
                .map(each -> each.row().name())
                .toList();
    }

    @Test
    void onlyTheSuccessfulAttemptLeavesFollowUps() {
        loop.onMessage = turn -> {
            CurrentTurn.addFollowUp(turn, run("Attempt " + turn.attempt()));
            CurrentTurn.addFollowUp(turn, run("Attempt " + turn.attempt()));
            if (turn.attempt() == 1) {
                throw new IOException("Status 503");
            }
        };
        loop.send("a");
        loop.start();
        loop.pass(1_000);

        assertThat(targets()).containsExactly("Attempt 2", "Attempt 2");
    }

    @Test
    @SuppressWarnings("unchecked")
    void adviceRetriesReceiveWithAFreshMessageAndWithoutTheFailedFollowUps() {
        List<Object> messages = new ArrayList<>();
        ProxyFactory factory = new ProxyFactory(loop.kind().worker().get());
        factory.addAdvice((MethodInterceptor) call -> {
            try {
                return ((ProxyMethodInvocation) call).invocableClone().proceed();
            } catch (IOException e) {
                return call.proceed();
            }
        });
        factory.addAdvice((MethodInterceptor) call -> {
            if (call.getMethod().getName().equals("receive")) {
                messages.add(call.getArguments()[1]);
            }
            return call.proceed();
        });
        Worker<String> proxy = (Worker<String>)
                new TurnRollbackInterceptor(List.of()).postProcessAfterInitialization(factory.getProxy(), "notes");
        loop.variant = kind ->
                new WorkerKind<>("notes", () -> proxy, kind.codec(), kind.settings()).withMessages(kind.messages());
        loop.onMessage = turn -> {
            CurrentTurn.addFollowUp(turn, run("Try " + messages.size()));
            if (messages.size() == 1) {
                turn.finish();
                throw new IOException("Status 503");
            }
        };
        loop.send("a");
        loop.start();

        assertThat(loop.state()).isEqualTo("a");
        assertThat(targets()).containsExactly("Try 2");
        assertThat(messages.get(1)).isEqualTo(messages.get(0)).isNotSameAs(messages.get(0));
    }

    @Test
    void endedAndForeignTurnsAreRefused() {
        List<Turn> turns = new ArrayList<>();
        loop.onMessage = turn -> {
            turns.add(turn);
            CurrentTurn.addFollowUp(turns.get(0), run("Bob"));
        };
        loop.send("a");
        loop.send("b");
        loop.start();

        assertThat(loop.firstMessage().failure()).contains("afterTurn needs the Turn");
        turns.forEach(
                turn -> assertThatIllegalStateException().isThrownBy(() -> CurrentTurn.addFollowUp(turn, run("Bob"))));
        assertThatIllegalArgumentException().isThrownBy(() -> CurrentTurn.addFollowUp(mock(), run("Bob")));
    }

    @ParameterizedTest
    @ValueSource(ints = {16, TurnRequests.MAX_FOLLOW_UPS})
    void followUpsAreBoundedInBytesAndInNumber(int fitting) {
        NewWorker worker = new NewWorker("Bob", new byte[fitting == 16 ? 1 << 20 : 1], Deadline.planned(0, 1));
        OutboxRow row = new OutboxRow(0, new ShardId("mails", 0), OutboxRow.Operation.ENLIST, 0, "Bob", worker, null);
        TurnRequests requests = new TurnRequests();
        for (int i = 0; i < fitting; i++) {
            requests.addFollowUp(row);
        }

        assertThatIllegalStateException()
                .isThrownBy(() -> requests.addFollowUp(row))
                .withMessageContaining("at most 10000 changes and 16 MB");
    }
}
