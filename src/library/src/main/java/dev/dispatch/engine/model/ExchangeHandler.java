package dev.dispatch.engine.model;

import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.Exchange.Answer;
import dev.dispatch.engine.model.value.Exchange.Request;
import dev.dispatch.engine.model.value.Exchange.Watcher;
import dev.dispatch.grid.roster.Roster;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Executes an {@link Exchange}: records where the roster lives, ends the attempts that are over, and hands out due
 * turns.
 */
final class ExchangeHandler {
    private final Roster roster;
    private final RosterClock clock;
    private final RunningAttempts attempts;
    private final DueTurns dueTurns;
    private final OutboxHandler outbox;
    private final RosterMail mail;
    private final VersionClock versions;
    private final TurnLoopNotifier turnLoop;

    /**
     * The first token of the latest exchange of each process. An older exchange can arrive late, and must change
     * nothing.
     */
    private final Map<UUID, Long> latestTokens = new TreeMap<>();

    private UUID homeMember = new UUID(0, 0);

    ExchangeHandler(
            Roster roster,
            RosterClock clock,
            RunningAttempts attempts,
            DueTurns dueTurns,
            OutboxHandler outbox,
            RosterMail mail,
            VersionClock versions,
            TurnLoopNotifier turnLoop) {
        this.roster = roster;
        this.clock = clock;
        this.attempts = attempts;
        this.dueTurns = dueTurns;
        this.outbox = outbox;
        this.mail = mail;
        this.versions = versions;
        this.turnLoop = turnLoop;
    }

    Answer execute(Exchange exchange, @Nullable Watcher watcher) {
        if (latestTokens.getOrDefault(exchange.process(), Long.MIN_VALUE) >= exchange.firstToken()) {
            return new Answer(new long[0]);
        }
        Request request = exchange.request();
        if (request != null) {
            latestTokens.keySet().retainAll(request.processes());
        }
        latestTokens.put(exchange.process(), exchange.firstToken());
        // A former home only delivers its last results
        return request == null
                ? clock.runWithClockOf(exchange, () -> new Answer(attempts.reconcile(exchange)))
                : executeAtHome(exchange, request, watcher);
    }

    private Answer executeAtHome(Exchange exchange, Request request, @Nullable Watcher watcher) {
        clock.set(exchange.now(), exchange.clusterTime());
        if (attempts.isMerged() && request.rewindsAfterMerge()) {
            clock.rewindAfterMerge(exchange.now());
        }
        roster.expire(exchange.now());
        UUID member = exchange.here().centerId();
        boolean wasWatched = roster.isServedBy(member);
        if (!member.equals(homeMember)) {
            turnLoop.announceReplacement();
            homeMember = member;
            outbox.startTimeouts(exchange.now());
        }
        versions.setInMinority(request.isInMinority());

        // The answer has the next deadline, so the changes below need no announcement
        turnLoop.beginExchange(watcher);
        mail.expire(exchange.now());
        long[] revoked = attempts.reconcile(exchange);
        Answer answer = dueTurns.handOut(exchange, request, revoked, watcher != null && watcher.takesPipelines())
                .with(
                        mail.takeEvents(exchange.now()),
                        Math.min(mail.nextCleanupAt(), mail.followUps().nextReportAt()));
        turnLoop.attach(watcher, answer.nextTurnAt());

        if (watcher != null && !wasWatched) {
            attempts.withdrawPaused();
        }
        return answer;
    }

    void merge(ExchangeHandler side) {
        side.latestTokens.forEach((process, token) -> latestTokens.merge(process, token, Math::max));
    }

    /** The member that has last asked for turns; the nil id before the first, and after a merge. */
    UUID homeMember() {
        return homeMember;
    }

    UUID[] processes() {
        return latestTokens.keySet().toArray(UUID[]::new);
    }

    long[] latestTokens() {
        return latestTokens.values().stream().mapToLong(Long::longValue).toArray();
    }

    void restore(WorkerRosterSnapshot snapshot) {
        homeMember = snapshot.homeMember();
        for (int i = 0; i < snapshot.processes().length; i++) {
            latestTokens.put(snapshot.processes()[i], snapshot.latestTokens()[i]);
        }
    }
}
