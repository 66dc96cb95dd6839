package dev.dispatch.center.feed;

import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.testing.Slow;
import java.util.List;
import org.junit.jupiter.api.Test;

@Slow
class ChangeAnnouncerTests extends SharedClusterTest {

    @Test
    void otherCenterHearsOfEachNewHero() {
        List<FeedEvent> heard = cluster.center("Capitol").events(FeedEvent.class);
        for (int hero = 0; hero < 3; hero++) {
            heard.clear();
            gotham.enlist("Herald " + hero);
            await().until(() -> heard.contains(ChangeAnnouncer.CHANGED));
        }
    }
}
