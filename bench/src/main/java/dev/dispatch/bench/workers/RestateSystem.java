package dev.dispatch.bench.workers;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.RestateServer;
import dev.dispatch.bench.peer.PeerOptions;
import dev.dispatch.bench.workers.Workload.Calls;
import dev.dispatch.bench.workers.Workload.Pace;
import dev.restate.client.Client;
import dev.restate.common.Request;
import dev.restate.common.Target;
import dev.restate.common.function.ThrowingBiFunction;
import dev.restate.sdk.HandlerRunner;
import dev.restate.sdk.ObjectContext;
import dev.restate.sdk.common.StateKey;
import dev.restate.sdk.endpoint.Endpoint;
import dev.restate.sdk.endpoint.definition.HandlerDefinition;
import dev.restate.sdk.endpoint.definition.HandlerType;
import dev.restate.sdk.endpoint.definition.ServiceDefinition;
import dev.restate.sdk.endpoint.definition.ServiceType;
import dev.restate.sdk.http.vertx.RestateHttpServer;
import dev.restate.serde.Serde;
import dev.restate.serde.jackson.JacksonSerdeFactory;
import dev.restate.serde.jackson.JacksonSerdes;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * A service of Restate, and a client of its server. A worker is a virtual object, and its next turn is a delayed message to itself.
 *
 * <p>Restate has one address for a service. So each instance serves a third of the workers under a name of its own, which saves Restate the cost of
 * a load balancer.
 */
final class RestateSystem implements WorkerSystem {

    private static final int CONCURRENT_ENLISTS = 64;

    private static final Serde<Device> DEVICE = JacksonSerdes.of(Device.class);
    private static final Serde<Long> MICROS = JacksonSerdes.of(Long.class);
    private static final StateKey<Device> STATE = StateKey.of("device", DEVICE);

    private static final Handler<Device> CREATE = new Handler<>("create", DEVICE);
    private static final Handler<Long> TURN = new Handler<>("turn", MICROS);
    private static final Handler<Long> RECEIVE = new Handler<>("receive", MICROS);

    private final Application application;
    private final Client client = Client.connect(RestateServer.INGRESS, JacksonSerdeFactory.DEFAULT);

    RestateSystem(Application application, int instance, int port) {
        this.application = application;
        ServiceDefinition service = ServiceDefinition.of(
                service(instance),
                ServiceType.VIRTUAL_OBJECT,
                List.of(CREATE.define(this::save), TURN.define(this::turn), RECEIVE.define(this::receive)));
        RestateHttpServer.fromEndpoint(Endpoint.bind(service))
                .listen(port, PeerOptions.HOST)
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private static String service(int instance) {
        return "devices" + instance;
    }

    /** A real application would record the clock with {@code run}. This one saves Restate that write, because no turn is replayed. */
    private Device turn(ObjectContext worker, long dueMicros) {
        return save(worker, application.turn(worker.get(STATE).orElseThrow(), Device.instant(dueMicros)));
    }

    private Device receive(ObjectContext worker, long sentMicros) {
        return save(worker, application.receive(worker.get(STATE).orElseThrow(), Device.instant(sentMicros)));
    }

    /** Sets the state, and schedules the next turn if the workload has turns. */
    private Device save(ObjectContext worker, Device device) {
        worker.set(STATE, device);
        if (application.workload().pace() == Pace.OWN_PAUSE) {
            worker.send(TURN.request(worker.key(), device.dueMicros()), device.untilDue());
        }
        return device;
    }

    @Override
    public void enlist(String name, Device device) {
        client.call(CREATE.request(name, device));
    }

    @Override
    public void enlist(Map<String, Device> devices) {
        Queue<CompletableFuture<?>> pending = new ArrayDeque<>();
        devices.forEach((name, device) -> {
            Request<Device, Device> create = CREATE.request(name, device);
            // A call would wait behind all overdue turns
            pending.add(
                    application.workload().pace() == Pace.ASLEEP ? client.callAsync(create) : client.sendAsync(create));
            if (pending.size() == CONCURRENT_ENLISTS) {
                pending.remove().join();
            }
        });
        pending.forEach(CompletableFuture::join);
    }

    @Override
    public void send(String name, Instant sentAt) {
        Request<Long, Device> message = RECEIVE.request(name, Device.micros(sentAt));
        if (application.workload().calls() == Calls.CALL) {
            client.call(message);
        } else {
            client.send(message);
        }
    }

    /** An exclusive handler, which returns the new state. */
    private record Handler<T>(String name, Serde<T> input) {

        HandlerDefinition<T, Device> define(ThrowingBiFunction<ObjectContext, T, Device> code) {
            return HandlerDefinition.of(
                    name,
                    HandlerType.EXCLUSIVE,
                    input,
                    DEVICE,
                    HandlerRunner.of(code, JacksonSerdeFactory.DEFAULT, HandlerRunner.Options.DEFAULT));
        }

        Request<T, Device> request(String worker, T value) {
            String service = service(Math.floorMod(worker.hashCode(), Cluster.NODES));
            return Request.of(Target.virtualObject(service, worker, name), input, DEVICE, value);
        }
    }
}
