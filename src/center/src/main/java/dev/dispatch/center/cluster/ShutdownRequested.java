package dev.dispatch.center.cluster;

/** A user has told this center to shut down. */
public record ShutdownRequested() {}
