package dev.dispatch.worker;

import java.util.List;

/**
 * Names the instances of the application, as {@link Status#instance} does. Inject it into any bean. Like
 * {@link Workers}, it works once the application has started. No method waits for the network. Thread-safe.
 *
 * <p>With {@link AutoConfigureTestWorkers}, there is one instance, named {@code Test}.
 */
public interface WorkerInstances {
    /** The name of this instance. */
    String ownName();

    /**
     * The sorted names of this instance and of the others that it sees, including drained and caller-only ones. A lost
     * instance stays in the list until its failure is detected. Instances can disagree about the list, for example in a
     * network split. So do not choose a leader from it; use a worker or a {@link Recurring} method instead.
     */
    List<String> names();
}
