package dev.dispatch.engine.cluster;

import dev.dispatch.engine.model.roster.WorkerSnapshot;
import java.util.UUID;

/** A worker, with the id and the name of the instance where it lives now. */
public record LocatedWorker(WorkerSnapshot worker, UUID instanceId, String instance) {}
