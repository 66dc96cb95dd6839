package dev.dispatch.engine.store.membership;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * What the rules of this package need from the Hazelcast member of this instance. Simulations implement it, too. No
 * method blocks.
 */
public interface LocalMember {
    /** A member of the view. A lite member holds no data. */
    record Peer(UUID process, boolean holdsData) {}

    /**
     * The members that this one sees, itself included, by their ids. Returns the same object until the view changes.
     */
    Map<UUID, Peer> view();

    /** Whether the member has begun to shut down. In the end it sees only itself, although the others are well. */
    boolean isLeaving();

    /** Calls {@link MemberListPermits#actsWith} at another member. Fails if there is no answer within two seconds. */
    CompletionStage<Boolean> ping(UUID member);

    /**
     * Drops all data, and joins the cluster at these addresses as a lite member with a new id. Stays alone if it cannot
     * join.
     */
    CompletionStage<?> rejoin(List<InetSocketAddress> listed);
}
