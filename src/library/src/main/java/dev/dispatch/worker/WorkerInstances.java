package dev.dispatch.worker;

import java.util.List;
import java.util.NoSuchElementException;

/**
 * Lists and drains the instances of the application. Inject it into any bean. Like {@link Workers}, it works once the
 * application has started. Only {@link #drain} and {@link #resume} wait for the network. Thread-safe.
 *
 * <p>With {@link AutoConfigureTestWorkers}, there is one instance, named {@code Test}.
 */
public interface WorkerInstances {
    /** The name of this instance, as in {@link Status#instance}. */
    String ownName();

    /**
     * The sorted names of this instance and of the others that it sees, including drained and caller-only ones. A lost
     * instance stays in the list until its failure is detected. Instances can disagree about the list, for example in a
     * network split. So do not choose a leader from it; use a worker or a {@link Recurring} method instead.
     */
    List<String> names();

    /**
     * The instances that this one sees, the oldest first. An instance that starts or stops may be missing, also this
     * one. To learn of changes, listen for an {@link InstanceChangedEvent}.
     */
    List<WorkerInstance> all();

    /**
     * Asks an instance to give its workers to the others, and returns before they have moved. Does nothing if the
     * instance is drained.
     *
     * @throws NoSuchElementException if there is no instance of this name
     * @throws IllegalStateException if too few active instances would remain
     */
    void drain(String name);

    /**
     * Asks a drained instance to take workers again, and returns before they have moved. Does nothing if the instance
     * is active.
     *
     * @throws NoSuchElementException if there is no instance of this name
     * @throws IllegalStateException if the instance is caller-only
     */
    void resume(String name);
}
