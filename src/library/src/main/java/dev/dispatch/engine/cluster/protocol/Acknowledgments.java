package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.PeerMessage;
import dev.dispatch.engine.cluster.member.transport.Transport;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.save.Acknowledgment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries acknowledgments from the owners of shards to waiting callers. Best effort: a caller that gets none repeats
 * its command. Thread-safe.
 */
public final class Acknowledgments {

    /** The acknowledgments for the callers of one instance. */
    record Message(List<Acknowledgment> all) {}

    private static final Logger log = LoggerFactory.getLogger(Acknowledgments.class);

    private final UUID process;
    private final BiConsumer<UUID, List<Acknowledgment>> network;
    private final AtomicLong lastTicket = new AtomicLong();
    private final Map<Long, CompletableFuture<Acknowledgment>> expected = new ConcurrentHashMap<>();

    /** {@code network} passes acknowledgments to {@link #receive} in another process. It must not block. */
    public Acknowledgments(UUID process, BiConsumer<UUID, List<Acknowledgment>> network) {
        this.process = process;
        this.network = network;
    }

    /** Creates the one object that sends and receives through a member. */
    public static Acknowledgments register(HazelcastInstance member, UUID process) {
        Transport transport = Transport.of(member);
        Acknowledgments created = new Acknowledgments(process, (caller, all) -> {
            String id = caller.toString();
            try {
                for (Member other : member.getCluster().getMembers()) {
                    if (id.equals(other.getAttribute(MemberConfig.PROCESS))) {
                        transport.tell(other, new Message(all));
                    }
                }
            } catch (HazelcastException | IllegalStateException e) {
                log.debug("Could not acknowledge calls; their callers repeat them", e);
            }
        });
        PeerMessage.receive(member, Message.class, message -> created.receive(message.all()));
        return created;
    }

    /** Returns a new ticket, whose acknowledgment completes the future. The caller must {@link #forget} the ticket. */
    public long expect(CompletableFuture<Acknowledgment> acknowledgment) {
        long ticket = lastTicket.incrementAndGet();
        expected.put(ticket, acknowledgment);
        return ticket;
    }

    public void forget(long ticket) {
        expected.remove(ticket);
    }

    /** Sends one message to each instance with callers. */
    public void send(List<Acknowledgment> all) {
        Map<UUID, List<Acknowledgment>> byCaller = new HashMap<>();
        for (Acknowledgment each : all) {
            byCaller.computeIfAbsent(each.caller(), caller -> new ArrayList<>()).add(each);
        }
        byCaller.forEach((caller, its) -> {
            if (caller.equals(process)) {
                receive(its);
            } else {
                network.accept(caller, its);
            }
        });
    }

    /** Sends replies that no save will send soon. */
    public void sendUnsaved(List<Reply> replies) {
        if (!replies.isEmpty()) {
            send(replies.stream().map(reply -> Acknowledgment.of(reply, false)).toList());
        }
    }

    public void receive(List<Acknowledgment> all) {
        for (Acknowledgment each : all) {
            CompletableFuture<Acknowledgment> waiting = expected.get(each.ticket());
            if (waiting != null) {
                waiting.complete(each);
            }
        }
    }
}
