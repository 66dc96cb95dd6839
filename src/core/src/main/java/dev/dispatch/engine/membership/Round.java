package dev.dispatch.engine.membership;

import dev.dispatch.engine.membership.Peers.Stance;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One question to several members, which must all answer. Not thread-safe. */
final class Round {
    private static final Duration REPEAT_AFTER = Duration.ofMillis(500);

    private final Peers peers;
    private final Stance question;
    private final Map<UUID, CompletableFuture<Stance>> answers = new LinkedHashMap<>();
    private long askedAt;

    /** {@code now} is a {@code nanoTime}, here and below. */
    Round(Peers peers, List<UUID> members, Stance question, long now) {
        this.peers = peers;
        this.question = question;
        this.askedAt = now;
        members.forEach(
                member -> answers.put(member, peers.ask(member, question).toCompletableFuture()));
    }

    /** Asks silent members again, so that a lost message does not fail the round. The timeout of the first question still holds. */
    void remind(long now) {
        if (now - askedAt >= REPEAT_AFTER.toNanos()) {
            askedAt = now;
            answers.forEach((member, answer) -> {
                if (!answer.isDone()) {
                    var unused = peers.ask(member, question).thenAccept(answer::complete);
                }
            });
        }
    }

    CompletionStage<List<Stance>> answers() {
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        answers.values().stream().map(CompletableFuture::join).toList());
    }
}
