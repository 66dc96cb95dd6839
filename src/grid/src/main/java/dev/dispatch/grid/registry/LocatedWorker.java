package dev.dispatch.grid.registry;

import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.UUID;

/** A worker, with the id and the name of the instance where it lives now. */
public record LocatedWorker(WorkerSnapshot worker, UUID instanceId, String instance) {}
