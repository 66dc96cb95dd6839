package dev.dispatch.simulation;

import static dev.dispatch.simulation.SimulatedWorkers.describe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.LocalMemberResetException;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.simulation.SimulatedClient.Method;
import dev.dispatch.simulation.SimulatedMessage.Behavior;
import dev.dispatch.simulation.SimulatedMessage.Way;
import dev.dispatch.simulation.SimulatedReceivers.Target;
import dev.dispatch.simulation.SimulatedWorkers.Role;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Runs the real shards, loops, calls, gates and member lists of an application in virtual time, against models of
 * Hazelcast and the database. A schedule starts a cluster, injects faults under calls, waits for the recovery, and
 * checks what is left. The seed decides everything.
 */
final class WorkerSimulation {

    private static final long SETTLE_MILLIS = 20_000;
    private static final long DRAIN_MILLIS = 50_000;
    private static final long MAX_MILLIS = 600_000;
    private static final Pattern VERSION = Pattern.compile("ShardVersion\\[number=(\\d+), hash=(-?\\d+)]");
    private static final List<Method> METHODS = Stream.concat(
                    Stream.of(Method.values()),
                    Stream.of(Method.ENLIST, Method.RESUME, Method.UPDATE, Method.UPDATE, Method.UPDATE))
            .toList();

    final VirtualTime time = new VirtualTime();
    final SplittableRandom random;
    final Scenario scenario;
    final PlantedBug bug;

    /** Whether the kind is {@code @Pipelined}, as it is for each even seed. */
    final boolean isPipelined;

    /** True for two of three seeds with random faults. The other scripts are timed for a load without these. */
    final boolean erasesAndSnoozes;

    final Set<Integer> keys = new TreeSet<>();

    /** Those that have not ended. */
    final List<SimulatedInstance> instances = new ArrayList<>();

    final SimulatedNetwork network = new SimulatedNetwork(this);
    final SimulatedCluster cluster = new SimulatedCluster(this);
    final SimulatedDatabase database = new SimulatedDatabase(this);
    final SimulatedHeaps heaps = new SimulatedHeaps(this);
    final SimulatedClocks clocks = new SimulatedClocks(this);
    final SimulatedWorkers workers = new SimulatedWorkers(this);
    final SimulatedTransactions transactions = new SimulatedTransactions(this);
    final SimulatedReceivers receivers = new SimulatedReceivers(this);
    final SimulatedSenders senders = new SimulatedSenders(this);
    final SimulatedCustomers customers = new SimulatedCustomers(this);
    final Journals journals = new Journals(this);
    final MessageBugs messageBugs = new MessageBugs(this);
    final FaultInjector faults = new FaultInjector(this);

    final Guarantees guarantees = new Guarantees(this);
    final TurnChecker turns = new TurnChecker(this);
    final SaveChecker saves = new SaveChecker(this);
    final ReplicaChecker replicas = new ReplicaChecker(this);
    final MessageChecker messages = new MessageChecker(this);
    final ProgressChecker progress = new ProgressChecker(this);

    /** When an instance last said that the store is away. */
    long outageReportedAt;

    boolean haveFaultsEnded;
    boolean hasRecovered;

    /** Whether the random calls and messages have ended. */
    boolean isQuiet;

    private final @Nullable FaultScript script;
    private final @Nullable Consumer<String> trace;
    private final Map<Role, List<SimulatedClient>> calls = new EnumMap<>(Role.class);
    private final Map<String, Integer> hashes = new HashMap<>();

    private int started;
    private int hosts;

    WorkerSimulation(long seed, PlantedBug bug, @Nullable Consumer<String> trace) {
        this(seed, bug, null, trace);
    }

    /** Without a script, the seed chooses the scenario and the faults. */
    WorkerSimulation(long seed, PlantedBug bug, @Nullable FaultScript script, @Nullable Consumer<String> trace) {
        this.script = script;
        this.random = new SplittableRandom(seed);
        this.scenario = script == null ? Scenario.of(random) : script.scenario(random);
        this.bug = bug;
        this.isPipelined = seed % 2 == 0;
        this.erasesAndSnoozes = script == null ? Math.floorMod(seed, 3) != 2 : script == FaultScript.ERASURES;
        this.trace = trace;
        IntStream.range(0, scenario.shards()).forEach(keys::add);
    }

    /** Returns the violation, or any other failure; null if there is none. */
    @Nullable
    Throwable run() {
        Logger logger = (Logger) LoggerFactory.getLogger("dev.dispatch");
        Level level = logger.getLevel();
        logger.setLevel(Level.OFF); // turns and the store fail on purpose
        try {
            return time.run(() -> {
                startCluster();
                startLoad();
                injectFaults();
                recover();
                checkEnd();
            });
        } finally {
            logger.setLevel(level);
        }
    }

    private void startCluster() {
        log("%s%s", scenario, isPipelined ? ", pipelined" : "");
        time.after(MAX_MILLIS, () -> time.fail(new IllegalStateException("The schedule does not end")));
        repeat(() -> SimulatedCluster.TICK_MILLIS, cluster::tick);
        repeat(() -> random.nextInt(3_000), replicas::checkBackups);
        if (scenario.hasStore() && scenario.faults().contains(Fault.DATABASE_GOES_BACK)) {
            repeat(() -> random.nextInt(1_000), database::backUp);
        }
        if (scenario.faults().contains(Fault.ONLY_THE_STANDBY_ANSWERS)) {
            repeat(() -> 200, database::replicate);
        }
        boolean findEachOther = random.nextInt(8) > 0;
        for (int i = 0; i < scenario.instances(); i++) {
            start(newHost(), findEachOther ? instances : List.of());
        }
        progress.awaitRecovery();
        time.sleep(600); // the last migrations
        cluster.wasSplit = false;
        instances.forEach(
                instance -> Stream.of(instance.member.replicas).forEach(replica -> replica.isComplete = true));
    }

    private void startLoad() {
        scenario.roles().forEach(role -> time.after(0, () -> call(Method.ENLIST, role)));
        int callMillis = any(List.of(300, 1_000, 5_000));
        repeat(() -> random.nextInt(callMillis), this::callSoon);
        if (scenario.hasStore() && random.nextBoolean()) {
            repeat(() -> random.nextInt(4_000), () -> {
                if (!hasRecovered) {
                    transactions.begin();
                }
            });
        }
        if (erasesAndSnoozes) {
            repeat(() -> random.nextInt(callMillis), () -> {
                if (!isQuiet) {
                    customers.begin();
                }
            });
        }
        // A few schedules outlast the period in which turns are not saved
        time.sleep(random.nextInt(random.nextInt(50) == 0 ? 70_000 : 3_000));
    }

    private void injectFaults() {
        if (script == null) {
            injectRandomFaults();
        } else {
            script.run(this);
        }
        time.sleepUntil(faults::haveEnded);
        haveFaultsEnded = true;
        log("the faults have ended");
    }

    private void injectRandomFaults() {
        int pauseMillis = any(List.of(500, 3_000, 8_000));
        for (int left = scenario.hasOneFault() ? 1 : random.nextInt(2, 9); left > 0; left--) {
            IntStream.range(0, random.nextInt(6)).forEach(call -> callSoon());
            time.sleep(random.nextInt(100));
            faults.inject(any(scenario.faults()));
            time.sleep(left > 1 ? random.nextInt(pauseMillis) : 0);
        }
    }

    private void recover() {
        progress.awaitRecovery();
        isQuiet = true;
        awaitCalls();
        awaitStore();
        progress.awaitRecovery();
        log("the cluster has recovered");
        hasRecovered = true;
        progress.awaitDueTurns();
        resumeReceivers();
        awaitMessages();
        if (scenario.hasStore()) {
            transactions.awaitEffects(SETTLE_MILLIS);
        }
    }

    private void resumeReceivers() {
        scenario.targets().forEach(target -> any(instances).workers().resume(target.name()));
    }

    void awaitMessages() {
        progress.await(Invariant.MAILBOX_DRAINS, DRAIN_MILLIS, messages::backlog);
    }

    private void checkMessages() {
        for (Target target : scenario.targets()) {
            senders.send(any(instances), senders.message("the end", Way.CALL, target, null, Behavior.SUCCEEDS));
        }
        awaitMessages();
        messages.checkEnd();
        scenario.targets().stream()
                .filter(guarantees::createsOnce)
                .forEach(target -> turns.checkEnd(target.name(), find(target.name())));
    }

    private void checkEnd() {
        checkMessages();
        time.after(0, () -> call(Method.UPDATE, any(scenario.roles())));
        time.sleep(1);
        awaitCalls();
        awaitStore();
        for (Role role : scenario.roles()) {
            WorkerSnapshot last = find(role.name());
            new CallChecker(this, role).check(calls(role), last);
            turns.checkEnd(role.name(), last);
        }
        customers.checkEnd();
        if (scenario.hasStore() && random.nextInt(3) == 0) {
            stopAll();
        }
    }

    private void awaitCalls() {
        progress.await(
                Invariant.CALL_ENDS,
                SETTLE_MILLIS,
                () -> scenario.roles().stream().filter(this::isCalled).findAny().orElse(null));
        progress.await(Invariant.CALL_ENDS, DRAIN_MILLIS, () -> senders.isBusy() ? "a sender" : null);
    }

    private void awaitStore() {
        if (scenario.hasStore()) {
            progress.await(Invariant.STORE_CATCHES_UP, SETTLE_MILLIS, saves::backlog);
        }
    }

    private void stopAll() {
        Map<String, @Nullable WorkerSnapshot> last = turns.followChanges();
        instances.forEach(instance -> instance.spawn(random.nextInt(1_000), instance::leave));
        time.sleepUntil(instances::isEmpty);
        last.forEach(saves::checkFullStop);
    }

    private void repeat(IntSupplier millis, Runnable action) {
        time.briefly(millis.getAsInt(), () -> {
            repeat(millis, action);
            action.run();
        });
    }

    void callSoon() {
        time.after(random.nextInt(100), () -> {
            if (!isQuiet) {
                senders.act();
                call(any(METHODS), any(scenario.roles()));
            }
        });
    }

    /** One call for a name at a time, so that the calls of a name have an order. */
    void call(Method method, Role role) {
        List<SimulatedInstance> callers =
                instances.stream().filter(SimulatedInstance::isAwake).toList();
        if (!isCalled(role) && !callers.isEmpty()) {
            SimulatedClient call = new SimulatedClient(this, any(callers), method, role);
            calls(role).add(call);
            call.run();
        }
    }

    List<SimulatedClient> calls(Role role) {
        return calls.computeIfAbsent(role, key -> new ArrayList<>());
    }

    private boolean isCalled(Role role) {
        List<SimulatedClient> made = calls(role);
        return !made.isEmpty() && made.getLast().isRunning();
    }

    int newHost() {
        return hosts++;
    }

    void start(int host) {
        start(host, instances);
    }

    private void start(int host, List<SimulatedInstance> known) {
        SimulatedInstance instance = new SimulatedInstance(this, started++, host);
        log("%s starts on host %d", instance, host);
        instances.add(instance);
        instance.start(known);
    }

    List<String> names() {
        return scenario.roles().stream().map(Role::name).toList();
    }

    int key(String name) {
        return Math.floorMod(name.hashCode(), keys.size());
    }

    /** The replicas of all members that take themselves for the owner. Without a split, there is one at most. */
    Stream<SimulatedReplica> owned(int key) {
        return instances.stream()
                .map(instance -> instance.member)
                .filter(member -> member.view.owner(key) == member)
                .map(member -> member.replicas[key]);
    }

    @Nullable
    WorkerSnapshot find(String name) {
        return owned(key(name))
                .findFirst()
                .map(SimulatedReplica::shard)
                .map(shard -> shard.find(name))
                .orElse(null);
    }

    boolean hasCompleteCopy(int key) {
        return owned(key).anyMatch(replica -> replica.isComplete);
    }

    void require(Invariant invariant, boolean holds, Supplier<?> details) {
        if (!holds) {
            time.fail(new Invariant.Violation(
                    invariant, "at %,d ms: %s".formatted(time.now() - VirtualTime.START, details.get())));
        }
    }

    /** Takes the failures that the loops report. Only those of the network are expected. */
    void handle(Throwable failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        if (!(cause instanceof TimeoutException
                || cause instanceof HazelcastException
                || cause instanceof LocalMemberResetException)) {
            time.fail(failure);
        }
    }

    UUID newId() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    <T> List<T> shuffled(List<T> all) {
        List<T> shuffled = new ArrayList<>();
        all.forEach(each -> shuffled.add(random.nextInt(shuffled.size() + 1), each));
        return shuffled;
    }

    /**
     * Adds a line to the trace. It shortens ids and times. It numbers the hashes of versions, because they depend on
     * the random ids of messages.
     */
    @SuppressWarnings("AnnotateFormatMethod")
    void log(String format, @Nullable Object... arguments) {
        if (trace != null && !time.isOver()) {
            Object[] values = Stream.of(arguments)
                    .map(each -> each instanceof WorkerSnapshot worker ? describe(worker) : each)
                    .toArray();
            String line = VERSION.matcher(format.formatted(values))
                    .replaceAll(version -> "$1/" + hashes.computeIfAbsent(version.group(2), hash -> hashes.size()))
                    .replaceAll("\\w{4}(-\\w{4}){3}-\\w{12}", "")
                    .replaceAll("\\b1800000+(?=\\d)", "");
            trace.accept("%,7d  %s".formatted(time.now() - VirtualTime.START, line));
        }
    }
}
