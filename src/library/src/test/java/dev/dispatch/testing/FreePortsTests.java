package dev.dispatch.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FreePortsTests {
    private static final int MORE_THAN_A_ROUND = 60;

    private final FreePorts ports = new FreePorts();

    @AfterEach
    void release() throws IOException {
        ports.release();
    }

    @Test
    void twoReservationsShareNoPort() throws IOException {
        FreePorts other = new FreePorts();
        try {
            assertThat(allPorts(ports)).doesNotContainAnyElementsOf(allPorts(other));
        } finally {
            other.release();
        }
    }

    @Test
    void rangeWithPortInUseIsSkipped() throws IOException {
        try (ServerSocket taken = new ServerSocket(ports.next() + 7, 1, InetAddress.getLoopbackAddress())) {
            assertThat(allPorts(ports)).doesNotContain(taken.getLocalPort());
        }
    }

    private static Set<Integer> allPorts(FreePorts ports) {
        return IntStream.generate(ports::next)
                .limit(MORE_THAN_A_ROUND)
                .flatMap(first -> IntStream.range(first, first + FreePorts.RANGE))
                .boxed()
                .collect(Collectors.toSet());
    }
}
