package dev.dispatch.engine.roster;

/** Identifies a worker among those of all kinds. */
public record WorkerId(RosterId roster, String name) {}
