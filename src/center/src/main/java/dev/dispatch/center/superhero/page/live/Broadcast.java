package dev.dispatch.center.superhero.page.live;

import dev.dispatch.center.superhero.page.Section;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One section and its viewers. Remembers the HTML that it sent last, so that a refresh sends only what has changed.
 * Thread-safe. Points in time are those of {@link System#nanoTime}.
 */
class Broadcast {
    /** How late a refresh may be before viewers are told, on top of the time that it usually takes. */
    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    /** How long a new viewer waits at most if sections are refreshed less often. */
    private static final Duration MAX_FIRST_DELAY = Duration.ofSeconds(1);

    private final Section section;
    private final Counter pushCount;
    private final Map<Viewer, Shows> viewers = new HashMap<>();

    /** Held while sending, so that no notice follows the refresh that made it obsolete. */
    private final Object sending = new Object();

    private @Nullable RenderedSection latest;
    private @Nullable Object latestModel;
    private volatile Duration cost = Duration.ZERO;

    /** How long the latest refresh took. The first one counts up to this limit. */
    private Duration latestCost = Duration.ofMillis(50);

    private boolean refreshing;
    private @Nullable Long requestedAt;
    private long startedAt;

    /**
     * When the first refresh since the last successful one began, which may still wait for a thread; null if the
     * section is up to date.
     */
    private volatile @Nullable Long dueSince;

    /**
     * What a viewer shows. A refresh sends the changes to viewers of the latest section, and the whole section to all
     * others.
     */
    private enum Shows {
        ITS_PAGE,
        LATEST,
        NOTICE
    }

    /** Creates a broadcast that is due at once. */
    Broadcast(Section section, Counter pushCount, long now) {
        this.section = section;
        this.pushCount = pushCount;
        this.startedAt = now - MAX_FIRST_DELAY.toNanos();
        this.dueSince = now;
    }

    Section section() {
        return section;
    }

    synchronized void add(Viewer viewer) {
        viewers.put(viewer, Shows.ITS_PAGE);
    }

    synchronized void remove(Predicate<Viewer> filter) {
        viewers.keySet().removeIf(filter);
    }

    synchronized boolean hasViewers() {
        return !viewers.isEmpty();
    }

    /** How long a refresh takes: the shorter of the latest two, as other load can slow down a single one. */
    Duration cost() {
        return cost;
    }

    /**
     * Sets the time of the next refresh, unless it is set. A running refresh does not count, because it may have missed
     * the change.
     */
    synchronized void refreshAt(long time) {
        if (requestedAt == null) {
            requestedAt = time;
        }
    }

    /** A refresh is due once a period, earlier for new viewers and changes, and never while another refresh runs. */
    synchronized boolean isDue(long now, Duration period) {
        Duration delay = viewers.containsValue(Shows.ITS_PAGE) ? shortest(period, MAX_FIRST_DELAY) : period;
        return !refreshing && now - (requestedAt == null ? startedAt + delay.toNanos() : requestedAt) >= 0;
    }

    /** Whether to call {@link #refresh} now. */
    synchronized boolean begin(long now, Duration period) {
        if (!isDue(now, period)) {
            return false;
        }
        refreshing = true;
        requestedAt = null;
        startedAt = now;
        if (dueSince == null) {
            dueSince = now;
        }
        return true;
    }

    /**
     * Sends the changes to all viewers, and the whole section to new ones, which may have missed a change since their
     * page was rendered.
     *
     * @param model reads the data of the section
     * @param html renders the section; not called if the model is equal to the latest one
     */
    <M> void refresh(Supplier<M> model, Function<M, String> html) {
        long start = System.nanoTime();
        try {
            M data = model.get();
            RenderedSection before = latest;
            RenderedSection now = before != null && data.equals(latestModel)
                    ? before
                    : new RenderedSection(section.id(), html.apply(data));
            String changes = before == null ? now.whole() : now.since(before);
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            cost = shortest(took, latestCost);
            latestCost = took;
            latest = null; // viewers miss the changes if sending fails, so the next refresh sends the whole
            synchronized (sending) {
                dueSince = null;
                send(Shows.LATEST, shows -> shows == Shows.LATEST ? changes : now.whole());
            }
            latest = now;
            latestModel = data;
        } finally {
            synchronized (this) {
                refreshing = false;
            }
        }
    }

    /** If the refresh is overdue, adds a notice to the section of all viewers that do not show one yet. */
    void notifyIfLate(long now, Supplier<String> notice) {
        synchronized (sending) {
            Long since = dueSince;
            if (since != null && now - since >= cost.plus(TOLERANCE).toNanos()) {
                send(
                        Shows.NOTICE,
                        shows -> shows == Shows.NOTICE ? "" : RenderedSection.prepended(section.id(), notice.get()));
            }
        }
    }

    /** Sends each viewer the stream that leads from what it shows to the target, unless that is empty. */
    private void send(Shows target, Function<Shows, String> streamFrom) {
        Map<Shows, Push> pushes = new EnumMap<>(Shows.class);
        Map<Viewer, Push> receivers = new HashMap<>();
        synchronized (this) {
            viewers.forEach((viewer, shows) ->
                    receivers.put(viewer, pushes.computeIfAbsent(shows, from -> new Push(streamFrom.apply(from)))));
            viewers.replaceAll((viewer, shows) -> target);
        }
        receivers.values().removeIf(Push::isEmpty);
        if (!receivers.isEmpty()) {
            pushCount.increment();
            receivers.forEach(Viewer::send);
        }
    }

    private static Duration shortest(Duration one, Duration other) {
        return Collections.min(List.of(one, other));
    }
}
