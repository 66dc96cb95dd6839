package dev.dispatch.engine.boot;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.member.PeerQuery;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns the kinds that only other instances have, and tells them the kinds of this one. It sends nothing while all instances have the same
 * kinds. Not thread-safe.
 */
final class KindDirectory {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(KindDirectory.class);

    /** The settings of a kind that also matter at an instance which takes none of its turns. */
    record Description(String name, long timeoutMillis, long keepEndedMillis, int maxMessages, boolean isRecurring) {
        static Description of(WorkerKind<?> kind) {
            return new Description(
                    kind.name(),
                    kind.settings().timeout().toMillis(),
                    kind.settings().keepEnded().toMillis(),
                    kind.settings().maxMessages(),
                    kind.isRecurring());
        }
    }

    private record ListKinds() {}

    private record Answer(List<Description> kinds) {}

    private final Cluster cluster;

    private final PeerQuery<ListKinds, Answer> query;
    private final Answer own;
    private final Map<UUID, Answer> answers = new HashMap<>();

    /** Answers other instances from now on. */
    KindDirectory(HazelcastInstance member, Gate gate, List<Description> own) {
        this.cluster = member.getCluster();

        this.own = new Answer(own);
        this.query = new PeerQuery<>(member, TIMEOUT);
        // Until this instance has its permit, another cluster on the same database may still run one of its kinds
        PeerQuery.answer(
                member.getUserContext(),
                ListKinds.class,
                question -> gate.permit().isGranted() ? this.own : null);
    }

    static void configure(Config config) {
        PeerQuery.configure(
                config,
                recordType("dispatch.list-kinds", ListKinds.class),
                recordType("dispatch.kinds-answer", Answer.class),
                recordType("dispatch.kind", Description.class));
    }

    /** Asks new members, and forgets those that have left. Returns false if an answer is still missing. */
    boolean refresh() {
        List<UUID> members = cluster.getMembers().stream()
                .filter(member -> MemberKinds.of(member).stream().anyMatch(this::isForeign))
                .map(Member::getUuid)
                .toList();
        answers.keySet().retainAll(members);
        Map<UUID, CompletableFuture<Answer>> pending = members.stream()
                .filter(member -> !answers.containsKey(member))
                .collect(Collectors.toMap(member -> member, member -> query.ask(member, new ListKinds())));
        pending.forEach((member, answer) -> {
            try {
                answers.put(member, answer.join());
            } catch (CompletionException e) {
                log.debug("{} has not told its kinds yet; retrying", member, e);
            }
        });
        return answers.size() == members.size();
    }

    /** The kinds that this instance lacks, by name. If instances differ, the longest retention wins. */
    Map<String, Description> foreign() {
        return answers.values().stream()
                .flatMap(answer -> answer.kinds().stream())
                .filter(kind -> isForeign(kind.name()))
                .collect(Collectors.toMap(
                        Description::name, kind -> kind, (a, b) -> a.keepEndedMillis() < b.keepEndedMillis() ? b : a));
    }

    private boolean isForeign(String name) {
        return own.kinds().stream().noneMatch(kind -> kind.name().equals(name));
    }
}
