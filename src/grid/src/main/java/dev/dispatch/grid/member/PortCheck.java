package dev.dispatch.grid.member;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.grid.settings.StartRefusedException;
import java.net.UnknownHostException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries the port of a new member from another one. Hazelcast admits a member behind a firewall over its outgoing connections, but members
 * that start later could not connect to it.
 */
public record PortCheck(String host, int port) implements Callable<Boolean> {
    static final CompactType<PortCheck> TYPE = RecordCodec.recordType("dispatch.port-check", PortCheck.class);

    /** Linux sends a lost SYN again after a second. */
    private static final int CONNECT_MILLIS = 3_000;

    private static final int ANSWER_SECONDS = 10;

    private static final Logger log = LoggerFactory.getLogger(PortCheck.class);

    @Override
    public Boolean call() throws UnknownHostException {
        return Probes.isReachable(new Address(host, port), CONNECT_MILLIS);
    }

    /** Asks the oldest other member that answers. If it cannot connect, the local member leaves and the start is refused. */
    static void require(HazelcastInstance hazelcast) {
        Address own = hazelcast.getCluster().getLocalMember().getAddress();
        PortCheck check = new PortCheck(own.getHost(), own.getPort());
        for (Member other : hazelcast.getCluster().getMembers()) {
            if (other.localMember()) {
                continue;
            }
            try {
                if (hazelcast
                        .getExecutorService("port-check")
                        .submitToMember(check, other)
                        .get(ANSWER_SECONDS, TimeUnit.SECONDS)) {
                    return;
                }
                hazelcast.shutdown();
                throw new StartRefusedException(
                        "The instance at %s cannot connect to this one at %s; open TCP port %d between all instances, or set dispatch.bind-address to an address that they can reach"
                                .formatted(other.getAddress(), own, own.getPort()));
            } catch (ExecutionException | TimeoutException | HazelcastException e) {
                log.debug("{} did not try the port; asking the next member", other, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
