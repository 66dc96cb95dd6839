package dev.dispatch.engine.roster.application;

import java.util.UUID;

/**
 * Tells a caller that the store has its change.
 *
 * @param caller the process of the caller
 * @param ticket identifies one copy of a call in that process
 * @param rejection why the store lacks a worker of the call after all; else empty
 */
public record Acknowledgment(UUID caller, long ticket, String rejection) {}
