package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.roster.RosterId;

/** Identifies a worker among those of all kinds. */
public record WorkerId(RosterId roster, String name) {}
