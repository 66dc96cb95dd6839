package dev.dispatch.engine.model.value;

import dev.dispatch.grid.roster.RosterId;

/** Identifies a worker among those of all kinds. */
public record WorkerId(RosterId roster, String name) {}
