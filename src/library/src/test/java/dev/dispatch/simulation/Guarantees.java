package dev.dispatch.simulation;

import dev.dispatch.simulation.SimulatedReceivers.Target;

/** Says which guarantees hold after the faults of a schedule. These are the only exceptions that the checks make. */
record Guarantees(WorkerSimulation world) {

    /** Whether the store must keep what it has committed, and each row of the outbox must take effect once. */
    boolean keepsCommits() {
        return !world.database.wentBack;
    }

    /**
     * Whether two attempts of a worker must not overlap. They may in a freeze or a split, or if the shard has lost its
     * memory.
     */
    boolean keepsAttemptsApart(String name) {
        return !world.cluster.wasSplit && keepsMemory(name);
    }

    /**
     * Whether what the backups have confirmed must stay. It survives one fault, and any number of crashes, unless all
     * copies are lost.
     */
    boolean keepsMemory(String name) {
        Scenario scenario = world.scenario;
        boolean hasCopy = world.hasCompleteCopy(world.key(name));
        if (scenario.hasOneFault() && scenario.hasStore()) {
            return hasCopy || !scenario.faults().get(0).mayTakeAllCopies(scenario.instances());
        }
        return hasCopy && !world.cluster.wasSplit && keepsCommits();
    }

    /**
     * Whether an acknowledged call must stay. {@code wasInOutage} says that an instance reported calls as not durable
     * during the call.
     */
    boolean keepsCall(String name, boolean wasInOutage) {
        boolean hasOneFault = world.scenario.hasOneFault();
        return switch (world.scenario.mode()) {
            case STORED -> hasOneFault || keepsCommits();
            case PREFER_STORED -> hasOneFault || (keepsCommits() && !wasInOutage) || keepsMemory(name);
            case MEMORY, NO_STORE -> keepsMemory(name);
        };
    }

    /** Whether both sides of a split may have gone on, and only one of their states was kept. */
    boolean mayHaveMerged() {
        return !world.scenario.hasStore() && world.cluster.wasSplit;
    }

    /** A merge joins two mailboxes, and a backup that has missed a removal still takes all that its owner accepts. */
    boolean mayOverfillMailboxes() {
        return mayHaveMerged() || world.cluster.hadGap;
    }

    /**
     * Whether a message must stay once it is acknowledged or committed, in its order, and with the outcome that its
     * caller has seen.
     */
    boolean keepsMessage(SimulatedMessage message) {
        String target = message.target.name();
        if (!message.isRelayed()) {
            return keepsCall(target, message.wasInOutage);
        }
        return world.scenario.hasStore() ? keepsCommits() : keepsMemory(target) && keepsMemory(message.sender);
    }

    /** Whether a message must not take effect twice. A database that goes back brings rows of the outbox back. */
    boolean deliversOnce(SimulatedMessage message) {
        return !message.isRelayed() || keepsOutboxAndKeys();
    }

    /**
     * Whether each first state begins only one worker. A row of the outbox that has come back can create an ended
     * worker again.
     */
    boolean createsOnce(Target target) {
        return !target.mayEnd() || keepsOutboxAndKeys();
    }

    /** Whether applied rows of the outbox stay deleted, and idempotency keys count. Both go back with the database. */
    boolean keepsOutboxAndKeys() {
        return !world.scenario.hasStore() || keepsCommits();
    }
}
