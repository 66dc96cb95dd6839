package dev.dispatch.center.superhero.page;

import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.cluster.TakeoverSummary;
import dev.dispatch.center.settings.CountFormat;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The banner about superheroes that recently moved.
 *
 * @param cities that it names
 */
record TakeoverBanner(String reason, String text, List<String> cities) {
    static final TakeoverBanner EMPTY = new TakeoverBanner("", "", List.of());

    /** How long the page shows a move, in the banner and in the rows. */
    static final Duration SHOWN = Duration.ofSeconds(30);

    /** Whether the banner would say that a center left which is still shutting down. Its heroes move first. */
    static boolean isPremature(TakeoverSummary summary, List<Center> present) {
        return summary.reason() == Takeover.Reason.LEAVE
                && present.stream()
                        .anyMatch(center -> center.state() == Center.State.LEAVING
                                && summary.from().contains(center.city()));
    }

    static TakeoverBanner of(TakeoverSummary summary) {
        String from = list(summary.from());
        String to = list(summary.to());
        String reason = describe(summary.reason(), from, to);
        String text = "%s moved from %s to %s%s. %s resumed %s."
                .formatted(
                        CountFormat.superheroes(summary.heroes()),
                        from,
                        to,
                        summary.complete() ? ", none lost" : "",
                        summary.heroes() == 1 ? "It" : "They",
                        CountFormat.lateness(summary.gapMillis()));
        return new TakeoverBanner(
                reason.isEmpty() ? "" : reason + ".",
                text,
                Stream.concat(summary.from().stream(), summary.to().stream()).toList());
    }

    /** Why superheroes moved from one place to another; empty if unknown. */
    static String describe(Takeover.Reason reason, String from, String to) {
        return switch (reason) {
            case CRASH -> from + " was lost";
            case LEAVE -> from + " left";
            case DRAIN -> from + " was drained";
            case REBALANCE -> to + " took its share"; // after a join or a resume
            case OTHER -> "";
        };
    }

    /** Such as "Gotham, Metropolis and Capitol". */
    static String list(List<String> cities) {
        int last = cities.size() - 1;
        return last < 1
                ? String.join("", cities)
                : String.join(", ", cities.subList(0, last)) + " and " + cities.get(last);
    }
}
