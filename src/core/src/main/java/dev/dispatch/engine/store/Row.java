package dev.dispatch.engine.store;

import dev.dispatch.engine.roster.WorkerSnapshot;

/** A worker with its place in a table. */
public record Row(RosterId roster, WorkerSnapshot worker) {}
