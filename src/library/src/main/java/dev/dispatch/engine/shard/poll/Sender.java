package dev.dispatch.engine.shard.poll;

import java.time.Instant;
import java.util.UUID;

/** The member that sends a poll, with the time of its wall clock. */
public record Sender(UUID member, Instant now) {}
