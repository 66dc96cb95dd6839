package dev.dispatch.faults;

import dev.dispatch.testing.DatabaseServer;
import dev.dispatch.testing.Network;
import dev.dispatch.testing.Network.Host;
import dev.dispatch.testing.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Instances, their database and their clients, on a network of their own. Confined to one thread. */
class Cluster implements AutoCloseable {
    /** The longest wait. To see a failure sooner, set the system property {@code patience} to fewer seconds. */
    static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("patience", 180));

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration DUMP = Duration.ofSeconds(2);

    /** Each instance gets a change this often. */
    private static final long CHANGE_MILLIS = 200;

    private final Network network = new Network();
    private final Turns turns = new Turns();
    private final Clients clients = new Clients();
    private final List<Instance> instances = new CopyOnWriteArrayList<>();
    private final List<Instance> started = new ArrayList<>();
    private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
    private final Setup setup;
    private final List<String> java;
    private final Path folder;

    /** The hosts in the URL of the database. */
    private final List<Host> servers = new ArrayList<>();

    private Host databaseHost = network.add();
    private DatabaseServer database;

    /**
     * Starts no instance yet.
     *
     * @param java the command of an instance
     * @param folder gets the logs
     */
    Cluster(Setup setup, List<String> java, Path folder) throws IOException {
        this.setup = setup;
        this.database = setup.database().start(databaseHost);
        servers.add(databaseHost);
        if (setup.database() == Setup.Database.POSTGRESQL_PAIR) {
            servers.add(network.add());
        }
        this.java = java;
        this.folder = Files.createDirectories(folder);
        var _ = load.scheduleWithFixedDelay(
                () -> instances.stream().filter(Instance::isReady).forEach(this::change),
                0,
                CHANGE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Sends the next change of the steady load, and does not wait. Runs in the thread of the load. */
    void change(Instance instance) {
        clients.change(instance);
    }

    Network network() {
        return network;
    }

    Turns turns() {
        return turns;
    }

    Clients clients() {
        return clients;
    }

    Host databaseHost() {
        return databaseHost;
    }

    DatabaseServer database() {
        return database;
    }

    Path folder() {
        return folder;
    }

    /** The instances that were neither killed nor stopped, in the order of their starts. */
    List<Instance> instances() {
        return List.copyOf(instances);
    }

    /** Starts an instance, and does not wait. */
    Instance start(Host host, String... settings) throws IOException {
        return start(java, host, settings);
    }

    /** Starts an instance with another command than that of the cluster. */
    Instance start(List<String> program, Host host, String... settings) throws IOException {
        List<String> command = new ArrayList<>(program);
        List<String> addresses = servers.stream().map(Host::address).toList();
        command.add("--url=" + setup.database().url(addresses));
        command.add("--servers=" + String.join(",", addresses));
        command.addAll(List.of(settings));
        Instance instance = new Instance(host, command, folder.resolve(started.size() + 1 + ".log"), turns);
        started.add(instance);
        instances.add(instance);
        note("Started " + instance);
        return instance;
    }

    /** Starts instances on new hosts, all at once, and does not wait. */
    List<Instance> start(int count, String... settings) throws IOException {
        List<Host> hosts = new ArrayList<>();
        while (hosts.size() < count) {
            hosts.add(network.add());
        }
        return start(hosts, settings);
    }

    List<Instance> start(List<Host> hosts, String... settings) throws IOException {
        List<Instance> added = new ArrayList<>();
        for (Host host : hosts) {
            added.add(start(host, settings));
        }
        return added;
    }

    void kill(List<Instance> victims) throws IOException {
        end(victims, "Killing ", Instance::kill);
    }

    /** Stops instances gracefully, and waits for their end. Their clients go on meanwhile. */
    void stop(List<Instance> victims) throws IOException {
        end(victims, "Stopping ", Instance::stop);
    }

    private void end(List<Instance> victims, String verb, Consumer<Instance> signal) throws IOException {
        note(verb + victims);
        victims.forEach(signal);
        victims.forEach(Instance::awaitExit);
        instances.removeAll(victims);
    }

    /** Stops the database, copies its files, and starts it again. */
    void backUpDatabase() throws IOException {
        note("Backing up the database");
        whileDatabaseIsStopped("cp -a '%1$s' '%1$s.backup'".formatted(database.data()));
    }

    void restoreDatabase() throws IOException {
        note("Restoring the database");
        whileDatabaseIsStopped("rm -r '%1$s'; mv '%1$s.backup' '%1$s'".formatted(database.data()));
    }

    private void whileDatabaseIsStopped(String script) throws IOException {
        database.stop();
        databaseHost.run(script);
        database.start();
        note("The database is back");
    }

    /** Replaces PostgreSQL by a standby behind the same address, and returns when the old one went silent. */
    long failOver() throws IOException {
        Host twin = network.twinOf(databaseHost);
        PostgresqlServer standby = ((PostgresqlServer) database).standbyIn(twin.launcher());
        long time = note("Failing over");
        network.unplug(databaseHost);
        database.delete();
        databaseHost = twin;
        database = standby;
        standby.promote();
        network.plug(twin);
        return time;
    }

    /**
     * Starts a synchronous standby on the other host of the URL. Then drops all packets between the primary and the
     * instances, and promotes the standby. Returns when the primary went silent.
     */
    long promoteStandby() throws IOException {
        PostgresqlServer primary = (PostgresqlServer) database;
        Host other = servers.get(1 - servers.indexOf(databaseHost));
        try {
            PostgresqlServer standby = primary.standbyIn(other.launcher());
            database = standby;
            primary.query("ALTER SYSTEM SET synchronous_standby_names = '*'");
            primary.query("SELECT pg_reload_conf()");
            await(
                    "the standby was synchronous",
                    () -> primary.query("SELECT sync_state FROM pg_stat_replication")
                            .contains("sync"));
            Run.holdUntil(System.currentTimeMillis() + 3_000); // for calls that depend on the standby
            network.cut(List.of(databaseHost), Run.hosts(instances));
            long time = note("Lost the primary");
            databaseHost = other;
            standby.promote();
            note("Promoted the standby");
            return time;
        } finally {
            primary.delete();
        }
    }

    /** Waits until all instances are ready and healthy, and count each other as members. Returns that time. */
    long awaitWhole() throws IOException {
        return awaitWhole(PATIENCE);
    }

    long awaitWhole(Duration patience) throws IOException {
        await(
                "the cluster was whole",
                patience,
                () -> instances.stream()
                        .allMatch(instance -> instance.isReady()
                                && instance.members().size() == instances.size()
                                && instance.isHealthy()));
        return note("Whole");
    }

    /** Waits until all workers have their backups. */
    void awaitSafe() {
        await(
                "all workers had backups",
                () -> Boolean.parseBoolean(instances.get(0).ask("safe")));
    }

    /** Waits for a condition, which the end of an instance would spoil. */
    void await(String what, BooleanSupplier condition) {
        await(what, PATIENCE, condition);
    }

    private void await(String what, Duration patience, BooleanSupplier condition) {
        long deadline = System.currentTimeMillis() + patience.toMillis();
        while (!condition.getAsBoolean()) {
            Optional<Instance> ended =
                    instances.stream().filter(Instance::hasEnded).findAny();
            if (ended.isPresent() || System.currentTimeMillis() > deadline) {
                throw new IllegalStateException("%s before %s; the logs are in %s"
                        .formatted(
                                ended.map(instance -> instance + " ended").orElse(patience.toSeconds() + " s passed"),
                                what,
                                folder));
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** The instances whose start has failed, or which have ended by themselves before they were ready. */
    List<Instance> failedStarts() {
        return instances.stream()
                .filter(instance -> instance.hasEnded() && !instance.isReady())
                .toList();
    }

    /** Adds the threads of each running instance to its log. */
    void dumpThreads() throws IOException {
        for (Instance instance : instances) {
            if (!instance.hasEnded()) {
                instance.dumpThreads();
            }
        }
        LockSupport.parkNanos(DUMP.toNanos());
    }

    /** Appends a line to the log of the harness, and returns its time. */
    long note(String event) throws IOException {
        Instant now = Instant.now();
        Files.writeString(
                folder.resolve("harness.log"),
                now + " " + event + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return now.toEpochMilli();
    }

    @Override
    public void close() {
        load.shutdown();
        started.forEach(Instance::kill);
        database.delete();
        network.close();
    }
}
