package dev.dispatch.bench.pekko;

import dev.dispatch.bench.peer.PeerHero;
import dev.dispatch.bench.peer.TurnMetrics;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A hero as an entity with its own timer for turns. */
final class HeroEntity {
    sealed interface Command permits Enlist, TakeTurn {}

    /** Creates the hero, because the first message starts its entity. The reply confirms it. */
    record Enlist(ActorRef<Done> replyTo) implements Command, CborSerializable {}

    /** The message of the timer. */
    enum TakeTurn implements Command {
        INSTANCE
    }

    private final PeerHero hero = new PeerHero();
    private final TurnMetrics metrics;

    private HeroEntity(TurnMetrics metrics) {
        this.metrics = metrics;
    }

    static Behavior<Command> create(Duration interval, TurnMetrics metrics) {
        return Behaviors.withTimers(timers -> {
            HeroEntity entity = new HeroEntity(metrics);
            timers.startTimerAtFixedRate(TakeTurn.INSTANCE, interval);
            return Behaviors.receiveMessage(entity::on);
        });
    }

    private Behavior<Command> on(Command command) {
        if (command instanceof Enlist enlist) {
            enlist.replyTo().tell(Done.getInstance());
        } else {
            takeTurn();
        }
        return Behaviors.same();
    }

    private void takeTurn() {
        hero.takeTurn(ThreadLocalRandom.current());
        metrics.countTurn();
    }
}
