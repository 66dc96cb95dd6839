package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.mailbox.UsedKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a successful attempt commits besides its state. Most turns have none.
 *
 * @param key the idempotency key of the handled message; null if there is none
 * @param successor if a receiver finishes, the new worker that gets its waiting messages; null to make them dead
 *     letters
 * @param continues whether the attempt has gone on with the next message. Needs {@code ProtocolFeature.PIPELINES}
 */
public record TurnEffects(
        List<FollowUp> followUps,
        @Nullable UsedKey key,
        @Nullable NewWorker successor,
        boolean continues) {
    static final TurnEffects NONE = new TurnEffects(List.of(), null, null);

    public TurnEffects(List<FollowUp> followUps, @Nullable UsedKey key, @Nullable NewWorker successor) {
        this(followUps, key, successor, false);
    }
}
