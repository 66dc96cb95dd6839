/**
 * Messages and the containers in which a shard keeps them: mailboxes, dead letters, idempotency keys and the replies to
 * calls. Plain Java, which knows nothing of workers. {@code ShardMail} has the rules.
 */
@NullMarked
package dev.dispatch.engine.shard.mailbox;

import org.jspecify.annotations.NullMarked;
