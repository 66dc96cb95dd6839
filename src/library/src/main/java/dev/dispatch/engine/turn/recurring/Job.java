package dev.dispatch.engine.turn.recurring;

/** The stored state of a job. It has no schedule, because the code of each instance declares that. */
public record Job(String name) {}
