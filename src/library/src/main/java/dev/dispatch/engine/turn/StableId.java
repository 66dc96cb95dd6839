package dev.dispatch.engine.turn;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;

/**
 * Derives the same id from a text as {@link UUID#nameUUIDFromBytes}, which would look up its digest for each id.
 * Thread-safe.
 */
final class StableId {

    private static final ThreadLocal<MessageDigest> MD5 = ThreadLocal.withInitial(StableId::newDigest);

    private StableId() {}

    static UUID of(String text) {
        ByteBuffer hash = ByteBuffer.wrap(MD5.get().digest(text.getBytes(StandardCharsets.UTF_8)));
        long withVersion = (hash.getLong() & ~0xF000L) | 0x3000L;
        long withVariant = (hash.getLong() & (-1L >>> 2)) | Long.MIN_VALUE;
        return new UUID(withVersion, withVariant);
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This Java has no MD5, from which the ids of turns derive", e);
        }
    }
}
