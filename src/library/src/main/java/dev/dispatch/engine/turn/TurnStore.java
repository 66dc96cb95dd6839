package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.shard.mailbox.StoredKeys;
import dev.dispatch.engine.shard.mailbox.StoredOutbox;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** The store, as the turns of one kind see it. The defaults are for an instance without a store. No method blocks. */
public interface TurnStore {
    TurnStore NONE = new TurnStore() {};

    default boolean exists() {
        return false;
    }

    /** False without a store, and during an outage. */
    default boolean isAnswering() {
        return false;
    }

    /** See {@link Committer#requestSave}. */
    default void requestSave(int shard) {}

    /** Whether this instance has saved a shard up to the version with this number. */
    default boolean hasSaved(int shard, long number) {
        return true;
    }

    /** See {@link StoredKeys#prefetch}. */
    default LongFunction<Optional<UsedKey>> prefetchKey(String name, String key) {
        return _ -> Optional.empty();
    }

    /** See {@link StoredOutbox#oldestRowAt}. */
    default CompletableFuture<Long> oldestRowAt(String name) {
        return CompletableFuture.completedFuture(Long.MAX_VALUE);
    }

    record OfKind(String kind, Committer committer, StoredKeys keys, StoredOutbox outbox) implements TurnStore {
        @Override
        public boolean exists() {
            return true;
        }

        @Override
        public boolean isAnswering() {
            return committer.outage() == null;
        }

        @Override
        public void requestSave(int shard) {
            committer.requestSave(kind, shard);
        }

        @Override
        public boolean hasSaved(int shard, long number) {
            return committer.savedNumber(kind, shard) >= number;
        }

        @Override
        public LongFunction<Optional<UsedKey>> prefetchKey(String name, String key) {
            return keys.prefetch(kind, name, key);
        }

        @Override
        public CompletableFuture<Long> oldestRowAt(String name) {
            return outbox.oldestRowAt(kind, name);
        }
    }
}
