package dev.dispatch.engine.cluster.member.network;

import java.net.InetSocketAddress;
import java.util.List;

/** What a member learns from the database that its cluster shares. Thread-safe. */
public interface InstanceDirectory {
    /** The 32 random bytes that all instances of the cluster share. Blocks until the database answers. */
    byte[] secret();

    /** The names or addresses of the database's servers; empty if it is embedded. Blocks until the database answers. */
    List<String> databaseHosts();

    /**
     * Records where this member listens, and then reads the rows of the others. So of two members that start together,
     * one finds the other. Does not wait for a database that is away.
     */
    void publish(InetSocketAddress address);

    /** Where the other live instances of the cluster listen, as of the last heartbeat. A local read. */
    List<InetSocketAddress> addresses();

    /** Whether a live instance of the cluster runs on another machine, or in another container. A local read. */
    boolean hasOtherHosts();
}
