package dev.dispatch.center.superhero.page;

import dev.dispatch.center.feed.AuditEntry.Action;
import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.web.EventTypes;
import dev.dispatch.center.web.HeroView;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A link that changes which types of events a page shows.
 *
 * @param selected whether this page shows its type
 */
record EventFilter(String label, String href, boolean selected) {
    /** The filters of the events. Their links keep the current view of the table. */
    static List<EventFilter> ofEvents(HeroView view) {
        return of(
                FeedEvent.Type.OTHER,
                FeedEvent.Type::label,
                view.events(),
                types -> view.withEvents(types).href());
    }

    static List<EventFilter> ofAuditTrail(Set<Action> shown) {
        return of(
                Action.OTHER,
                Action::label,
                shown,
                actions -> actions.isEmpty() ? "/audit" : "/audit?events=" + EventTypes.join(actions));
    }

    /** Returns a link that clears the filter, and a toggle for each type except {@code other}. */
    private static <T extends Enum<T>> List<EventFilter> of(
            T other, Function<T, String> label, Set<T> shown, Function<Set<T>, String> href) {
        EventFilter all = new EventFilter("All", href.apply(Set.of()), shown.isEmpty());
        Stream<EventFilter> toggles = EnumSet.complementOf(EnumSet.of(other)).stream()
                .map(type -> {
                    Set<T> others = new HashSet<>(shown);
                    boolean selected = others.remove(type);
                    if (!selected) {
                        others.add(type);
                    }
                    return new EventFilter(label.apply(type), href.apply(others), selected);
                });
        return Stream.concat(Stream.of(all), toggles).toList();
    }
}
