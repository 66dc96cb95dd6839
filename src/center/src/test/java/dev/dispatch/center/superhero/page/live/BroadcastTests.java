package dev.dispatch.center.superhero.page.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.superhero.page.Section;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BroadcastTests {
    private static final String TOPIC = "/topic/heroes";
    private static final String SECTION = "<div id=\"heroes\">all</div>";
    private static final String CHANGED = "<div id=\"heroes\">none</div>";
    private static final String NOTICE = "<p>late</p>";
    private static final String NOTICE_STREAM =
            "<turbo-stream action=\"prepend\" target=\"heroes\"><template>" + NOTICE + "</template></turbo-stream>";

    private static final Duration PERIOD = Duration.ofMillis(500);

    private final Broadcast broadcast =
            new Broadcast(Section.ofTopic(TOPIC), new SimpleMeterRegistry().counter("pushes"), 0);
    private final List<String> received = watch("1");
    private long minutes;

    @Test
    void viewerGetsOneNoticeWhenRefreshIsTwoSecondsLate() {
        notifyAt(1_999);
        assertThat(received).isEmpty();

        notifyAt(2_000);
        notifyAt(3_500);
        assertThat(received).containsExactly(NOTICE_STREAM);
    }

    @Test
    void viewerThatSubscribesWhileLateGetsTheNotice() {
        notifyAt(5_000);

        List<String> receivedLater = watch("2");
        notifyAt(5_500);

        assertThat(receivedLater).containsExactly(NOTICE_STREAM);
        assertThat(received).containsExactly(NOTICE_STREAM);
    }

    @Test
    void refreshAfterNoticeSendsTheWholeSection() {
        refresh(SECTION);
        refresh(SECTION);
        String whole = new RenderedSection("heroes", SECTION).whole();
        assertThat(received).containsExactly(whole);

        notifyLate();
        refresh(SECTION);
        refresh(SECTION);

        assertThat(received).containsExactly(whole, NOTICE_STREAM, whole);
    }

    @Test
    void noticeIsSentAgainWhenSectionIsLateAgain() {
        for (int time = 0; time < 2; time++) {
            notifyLate();
            refresh(SECTION);
        }

        assertThat(received).hasSize(4).filteredOn(NOTICE_STREAM::equals).hasSize(2);
    }

    /** Also if the time since the latest refresh is long, because the period has just become shorter. */
    @Test
    void sectionIsLateOnlyIfItsRefreshIsDue() {
        broadcast.begin(at(0), Duration.ofSeconds(9));
        refresh(SECTION);
        notifyAt(8_000);
        assertThat(broadcast.begin(at(8_000), PERIOD)).isTrue();
        notifyAt(8_000);
        assertThat(received).hasSize(1).doesNotContain(NOTICE_STREAM);

        notifyAt(11_000);
        assertThat(received).hasSize(2).contains(NOTICE_STREAM);
    }

    @Test
    void viewersGetTheWholeSectionAfterARefreshThatFailed() {
        refresh(SECTION);
        subscribe("2", message -> {
            throw new LinkageError("planted");
        });
        assertThatThrownBy(() -> refresh(CHANGED)).hasMessage("planted");
        broadcast.remove(viewer -> viewer.session().equals("2"));
        received.clear();

        refresh(CHANGED);

        assertThat(received).containsExactly(new RenderedSection("heroes", CHANGED).whole());
    }

    @Test
    void viewersThatSubscribeDuringARefreshGetTheWholeSection() {
        Map<String, List<String>> receivedLater = new HashMap<>();
        subscribe("2", message -> receivedLater.put("sending", watch("3")));

        broadcast.refresh(
                () -> {
                    receivedLater.put("reading", watch("4"));
                    return SECTION;
                },
                html -> {
                    receivedLater.put("rendering", watch("5"));
                    return html;
                });
        broadcast.remove(viewer -> viewer.session().equals("2"));
        refresh(SECTION);

        String whole = new RenderedSection("heroes", SECTION).whole();
        assertThat(receivedLater)
                .containsOnlyKeys("reading", "rendering", "sending")
                .allSatisfy((moment, messages) -> assertThat(messages).containsExactly(whole));
    }

    @Test
    void sectionIsRefreshedOnceAPeriodAndEarlierForNewViewers() {
        Duration period = Duration.ofSeconds(5);
        assertThat(broadcast.begin(at(0), period)).isTrue();
        assertThat(broadcast.begin(at(9_000), period)).as("during a refresh").isFalse();
        refresh(SECTION);

        assertThat(broadcast.begin(at(4_999), period)).isFalse();
        watch("2");
        assertThat(broadcast.begin(at(999), period)).isFalse();
        assertThat(broadcast.begin(at(1_000), period)).isTrue();
        refresh(SECTION);
        assertThat(broadcast.begin(at(5_999), period)).isFalse();
        assertThat(broadcast.begin(at(6_000), period)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 500", "25, 500", "50, 1000", "100, 2000", "500, 2000", "1000, 4000"})
    void sectionsTogetherUseFivePercentOfACoreOrAQuarterToStayWithinTwoSeconds(long cost, long period) {
        assertThat(new RefreshRate(0).period(0, Duration.ofMillis(cost))).isEqualTo(Duration.ofMillis(period));
    }

    @Test
    void changeDuringARefreshMakesOneMoreDue() {
        broadcast.begin(at(0), PERIOD);
        broadcast.refreshAt(at(1));
        assertThat(broadcast.begin(at(1), PERIOD)).isFalse();
        refresh(SECTION);
        assertThat(broadcast.begin(at(2), PERIOD)).isTrue();
        refresh(SECTION);
        assertThat(broadcast.begin(at(3), PERIOD)).isFalse();
    }

    @Test
    void changesAreShownAtOnceWithinAQuarterOfACore() {
        RefreshRate rate = new RefreshRate(0);
        Duration cost = Duration.ofMillis(100);
        assertThat(rate.takeEarlyRefresh(0, cost)).isFalse();
        rate.noteChange(0);
        assertThat(rate.takeEarlyRefresh(0, cost)).isTrue();
        rate.noteChange(at(1));
        assertThat(rate.takeEarlyRefresh(at(399), cost)).isFalse();
        assertThat(rate.takeEarlyRefresh(at(400), cost)).isTrue();
        assertThat(rate.takeEarlyRefresh(at(900), cost)).isFalse();
        assertThat(rate.period(at(2_000), cost)).isEqualTo(PERIOD);
        assertThat(rate.period(at(2_001), cost)).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void slowRefreshesRaiseTheCostFromTheSecondOn() {
        Duration slow = Duration.ofMillis(200);
        refreshFor(slow);
        assertThat(broadcast.cost()).isEqualTo(Duration.ofMillis(50));
        refreshFor(slow);
        assertThat(broadcast.cost()).isGreaterThanOrEqualTo(slow);

        refresh(SECTION);
        refreshFor(slow);
        assertThat(broadcast.cost()).isLessThan(slow);
    }

    private void refreshFor(Duration time) {
        broadcast.refresh(
                () -> {
                    long start = System.nanoTime();
                    while (System.nanoTime() - start < time.toNanos()) {
                        LockSupport.parkNanos(time.toNanos());
                    }
                    return SECTION;
                },
                html -> html);
    }

    @Test
    void sectionIsRenderedOnlyIfItsModelHasChanged() {
        List<Integer> rendered = new ArrayList<>();
        for (int model : List.of(1, 1, 2, 2, 2, 1)) {
            broadcast.refresh(() -> model, changed -> {
                rendered.add(changed);
                return "<div id=\"heroes\">" + changed + "</div>";
            });
        }

        assertThat(rendered).containsExactly(1, 2, 1);
        assertThat(received).hasSize(3);
    }

    private void refresh(String html) {
        broadcast.refresh(() -> html, model -> model);
    }

    private void notifyAt(long millis) {
        broadcast.notifyIfLate(at(millis), () -> NOTICE);
    }

    private void notifyLate() {
        minutes++;
        broadcast.begin(at(minutes * 60_000), PERIOD);
        notifyAt(minutes * 60_000 + 5_000);
    }

    private static long at(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    /** What a new viewer receives from now on. */
    private List<String> watch(String id) {
        List<String> messages = new ArrayList<>();
        subscribe(id, messages::add);
        return messages;
    }

    private void subscribe(String id, Consumer<String> receiver) {
        broadcast.add(new Viewer(
                id,
                "0",
                TOPIC,
                false,
                (message, timeout) -> {
                    byte[] payload = (byte[]) Objects.requireNonNull(message.getPayload());
                    receiver.accept(new String(payload, UTF_8));
                    return true;
                },
                InstantSource.system()));
    }
}
