/**
 * What only a shard without a store needs. {@link FollowUps} takes the place of the outbox, and {@link MailMerge} joins
 * the messages of the two sides after a network split.
 */
@NullMarked
package dev.dispatch.engine.shard.storeless;

import org.jspecify.annotations.NullMarked;
