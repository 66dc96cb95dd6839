package dev.dispatch.bench.workers;

import com.hazelcast.core.Hazelcast;
import dev.dispatch.bench.peer.PeerMember;
import dev.dispatch.bench.peer.PeerOptions;
import dev.dispatch.bench.peer.PeerServer;
import dev.dispatch.bench.peer.TurnMetrics;
import dev.dispatch.bench.peer.TurnOutcome;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** An instance of a Spring Boot application that has Dispatch as a library. */
@Command(name = "dispatch-peer", mixinStandardHelpOptions = true)
public final class DispatchPeer implements Callable<Integer> {
    @Mixin
    private final PeerOptions options = new PeerOptions();

    @Option(
            names = "--server-ports",
            split = ",",
            description = "Ports of the HTTP server that turns call, one for each member (default: turns do nothing)")
    private int[] serverPorts = {};

    public static void main(String[] args) {
        int status = new CommandLine(new DispatchPeer()).execute(args);
        if (status != 0) {
            System.exit(status);
        }
    }

    @Override
    public Integer call() throws Exception {
        TurnMetrics metrics = new TurnMetrics();
        if (serverPorts.length == 0) {
            start(DeviceWorker.class, new DeviceWorker(metrics, options.turnInterval()), Device::numbered, metrics);
        } else {
            int port = serverPorts[options.members().indexOf(options.clusterPort())];
            CallingWorker worker = new CallingWorker(port, options.turnInterval());
            start(CallingWorker.class, worker, number -> new CallingWorker.State(0, 0), metrics);
        }
        return 0;
    }

    private <S, W extends Worker<S>> void start(Class<W> type, W worker, IntFunction<S> firstState, TurnMetrics metrics)
            throws ClassNotFoundException, IOException {
        // not all auto-configurations, because the class path has the libraries of a center
        Class<?> workers = Class.forName("dev.dispatch.engine.boot.WorkersAutoConfiguration");
        ConfigurableApplicationContext application = new SpringApplicationBuilder(workers)
                .web(WebApplicationType.NONE)
                .initializers(
                        context -> ((GenericApplicationContext) context).registerBean("devices", type, () -> worker))
                .properties(
                        "spring.config.name=none",
                        "spring.application.name=bench",
                        "dispatch.cluster.port=" + options.members().get(0))
                .run();
        @SuppressWarnings("unchecked") // the bean of the worker
        Workers<S> devices = (Workers<S>) application.getBean("devicesWorkers");
        PeerServer.start(
                options, new Member<>(devices, firstState, options.members().size(), new LongAdder()), metrics);
    }

    private record DeviceWorker(TurnMetrics metrics, Duration interval) implements Worker<Device> {
        @Override
        public Device turn(Device device, Turn turn) {
            metrics.record(
                    TurnOutcome.RESTED,
                    System.currentTimeMillis() - turn.dueAt().toEpochMilli());
            return device.checked();
        }

        @Override
        public Schedule schedule(Device device) {
            return Schedule.every(interval);
        }
    }

    /** Counts the workers that were enlisted here, as counting those that live here would cost more than their turns. */
    private record Member<S>(Workers<S> devices, IntFunction<S> firstState, int members, LongAdder enlisted)
            implements PeerMember {
        /** Also waits for migrations and backups. */
        @Override
        public boolean isReady() {
            return Hazelcast.getAllHazelcastInstances().stream()
                    .anyMatch(member -> member.getCluster().getMembers().size() == members
                            && member.getPartitionService().isClusterSafe());
        }

        @Override
        public long heroes() {
            return enlisted.sum();
        }

        @Override
        public void enlist(int from, int count) {
            Map<String, S> states = IntStream.range(from, from + count)
                    .boxed()
                    .collect(Collectors.toMap(PeerMember::nameOf, firstState::apply));
            enlisted.add(devices.enlist(states));
        }
    }
}
