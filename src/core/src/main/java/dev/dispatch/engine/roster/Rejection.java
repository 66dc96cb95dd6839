package dev.dispatch.engine.roster;

/** The database refuses the row of a worker, such as because of a constraint or a trigger. */
public record Rejection(String name, String reason) {}
