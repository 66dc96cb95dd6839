package dev.dispatch.engine.registry;

import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.UUID;

/** A worker, with the id and the name of the instance where it lives now. */
public record LocatedWorker(WorkerSnapshot worker, UUID instanceId, String instance) {}
