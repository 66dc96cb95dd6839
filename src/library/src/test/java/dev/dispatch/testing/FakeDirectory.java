package dev.dispatch.testing;

import dev.dispatch.engine.cluster.member.network.InstanceDirectory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Rows in memory. */
public record FakeDirectory(List<InetSocketAddress> rows, List<String> databaseHosts, boolean hasOtherHosts)
        implements InstanceDirectory {
    public FakeDirectory() {
        this(new CopyOnWriteArrayList<>(), List.of(), false);
    }

    @Override
    public byte[] secret() {
        return new byte[32];
    }

    @Override
    public void publish(InetSocketAddress address) {
        rows.add(address);
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return List.copyOf(rows);
    }
}
