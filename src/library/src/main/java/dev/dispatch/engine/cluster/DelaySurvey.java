package dev.dispatch.engine.cluster;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.grid.member.PeerQuery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks all instances why their turns wait. Thread-safe. */
public final class DelaySurvey {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(DelaySurvey.class);

    private record FindDelays() {}

    private record Delays(List<Delay> all) {}

    private final Cluster cluster;
    private final PeerQuery<FindDelays, Delays> query;

    /** Answers with the delays of this instance from now on. */
    public DelaySurvey(HazelcastInstance hazelcast, Supplier<List<Delay>> own) {
        this.cluster = hazelcast.getCluster();
        this.query = new PeerQuery<>(hazelcast, TIMEOUT);
        PeerQuery.answer(hazelcast.getUserContext(), FindDelays.class, question -> new Delays(own.get()));
    }

    public static void configure(Config config) {
        PeerQuery.configure(
                config,
                recordType("dispatch.find-delays", FindDelays.class),
                recordType("dispatch.delays", Delays.class),
                recordType("dispatch.delay", Delay.class),
                recordType("dispatch.connection-wait", Delay.ConnectionWait.class));
    }

    /** Leaves out the instances that do not answer within a second, or whose version does not know the question. */
    public List<Delay> read() {
        List<CompletableFuture<Delays>> answers =
                cluster.getMembers().stream().map(this::ask).toList();
        return answers.stream().flatMap(answer -> answer.join().all().stream()).toList();
    }

    private CompletableFuture<Delays> ask(Member member) {
        return query.ask(member.getUuid(), new FindDelays()).exceptionally(failure -> {
            log.debug("{} did not report its delays", member, failure);
            return new Delays(List.of());
        });
    }
}
