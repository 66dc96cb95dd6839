package dev.dispatch.engine.settings;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static java.time.temporal.ChronoUnit.SECONDS;

import dev.dispatch.engine.settings.DispatchProperties.Cluster;
import dev.dispatch.engine.settings.DispatchProperties.Hero;
import dev.dispatch.engine.settings.DispatchProperties.Monitoring;
import dev.dispatch.engine.settings.DispatchProperties.Oidc;
import dev.dispatch.engine.settings.DispatchProperties.Patrol;
import dev.dispatch.engine.settings.DispatchProperties.Store;
import dev.dispatch.engine.settings.InvalidSettingsException.Violation;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Checks the limits of {@link DispatchProperties}, and collects all violations. Not Bean Validation: an application may lack it. */
final class Limits {
    private static final int MAX_PORT = 65_535;

    private final List<Violation> violations = new ArrayList<>();

    Limits center(@Nullable String city, @Nullable Integer port, String bindAddress, @Nullable String password) {
        require(city == null || city.length() <= 64, "city", city, "size must be between 1 and 64");
        readable("city", city);
        if (port != null) {
            range("port", port, 0, MAX_PORT);
        }
        notBlank("bind-address", bindAddress);
        matches("password", password, "\\P{Cc}{12,128}", "must have 12 to 128 characters, and no control characters");
        readable("password", password);
        return this;
    }

    Limits cluster(Cluster cluster) {
        notBlank("cluster.name", cluster.name());
        readable("cluster.name", cluster.name());
        require(!cluster.members().isEmpty(), "cluster.members", cluster.members(), "must not be empty");
        cluster.members().forEach(member -> notBlank("cluster.members", member));
        range("cluster.port", cluster.port(), 1, MAX_PORT);
        range("cluster.backups", cluster.backups(), 0, 6);
        range("cluster.minimum-centers", cluster.minimumCenters(), 1, 1_000);
        range("cluster.failure-detection", cluster.failureDetection(), 3, SECONDS, 60, SECONDS);
        return this;
    }

    Limits heroes(Patrol patrol, Hero hero) {
        range("patrol.beat", patrol.beat(), 10, MILLIS, 1, SECONDS);
        range("hero.turn-interval", hero.turnInterval(), 50, MILLIS, 24, HOURS);
        range("hero.rest-probability", hero.restProbability(), 0, 1);
        range("hero.win-probability", hero.winProbability(), 0, 1);
        range("hero.max-wound", hero.maxWound(), 0, 1_000);
        range("hero.max-recovery", hero.maxRecovery(), 0, 1_000);
        return this;
    }

    Limits store(Store store) {
        matches(
                "store.url",
                store.url(),
                "jdbc:postgresql:.+",
                "must be a URL such as jdbc:postgresql://host:5432/database");
        range("store.retention", store.retention(), 1, HOURS, 3_650, DAYS);
        return this;
    }

    Limits access(Oidc oidc, Monitoring monitoring) {
        notBlank("oidc.roles-claim", oidc.rolesClaim());
        matches(
                "monitoring.token",
                monitoring.token(),
                "[!-~]{12,128}",
                "must have 12 to 128 printable ASCII characters, and no spaces");
        return this;
    }

    /** Refuses the start if a check has failed. */
    void enforce() {
        if (!violations.isEmpty()) {
            throw new InvalidSettingsException(violations);
        }
    }

    private void range(String name, Number value, int min, int max) {
        require(value.doubleValue() >= min, name, value, "must be greater than or equal to " + min);
        require(value.doubleValue() <= max, name, value, "must be less than or equal to " + max);
    }

    private void range(String name, Duration value, int min, ChronoUnit minUnit, int max, ChronoUnit maxUnit) {
        require(
                value.compareTo(Duration.of(min, minUnit)) >= 0,
                name,
                value,
                "must be longer than or equal to " + words(min, minUnit));
        require(
                value.compareTo(Duration.of(max, maxUnit)) <= 0,
                name,
                value,
                "must be shorter than or equal to " + words(max, maxUnit));
    }

    private static String words(int amount, ChronoUnit unit) {
        String plural = amount + " " + unit.name().toLowerCase(Locale.ROOT);
        return amount == 1 ? plural.replaceFirst("s$", "") : plural;
    }

    private void notBlank(String name, String value) {
        require(!value.isBlank(), name, value, "must not be blank");
    }

    /** Java replaces the bytes that it cannot read in the locale, so different texts become equal. */
    private void readable(String name, @Nullable String value) {
        matches(name, value, "[^\\uFFFD]*", "has characters that cannot be read in this locale; set LC_ALL=C.UTF-8");
    }

    private void matches(String name, @Nullable String value, String pattern, String rule) {
        require(value == null || value.matches(pattern), name, value, rule);
    }

    private void require(boolean holds, String name, @Nullable Object value, String rule) {
        if (!holds) {
            violations.add(new Violation("dispatch." + name, value, rule));
        }
    }
}
