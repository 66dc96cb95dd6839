package dev.dispatch.center.superhero.page.live;

import dev.dispatch.center.superhero.page.Section;
import dev.dispatch.testing.Interleavings;
import dev.dispatch.testing.Nightly;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

@Nightly
class BroadcastInterleavingsIT {
    private static final Section HEROES = Section.ofTopic("/topic/heroes");

    /** A notice takes the same way as a refresh, in fewer steps. */
    @Test
    void viewerThatSubscribesDuringAPushGetsItOnce() {
        Counter pushes = new SimpleMeterRegistry().counter("pushes");
        Interleavings.check(1, () -> {
            AtomicInteger received = new AtomicInteger();
            Viewer viewer = new Viewer(
                    "1",
                    "1",
                    HEROES.topic(),
                    false,
                    (message, timeout) -> received.incrementAndGet() > 0,
                    InstantSource.system());
            Broadcast broadcast = new Broadcast(HEROES, pushes, 0);

            Interleavings.runAll(() -> broadcast.add(viewer), () -> notifyViewers(broadcast));

            notifyViewers(broadcast);
            notifyViewers(broadcast);
            return received.get();
        });
    }

    private static void notifyViewers(Broadcast broadcast) {
        broadcast.notifyIfLate(Duration.ofMinutes(1).toNanos(), () -> "late");
    }
}
