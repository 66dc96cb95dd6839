package dev.dispatch.settings;

import dev.dispatch.settings.InvalidSettingsException.Violation;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Checks the limits of settings, by their names after {@code dispatch.}, and collects all violations. Not Bean
 * Validation: an application may lack it.
 */
public final class SettingsValidator {
    public static final int MAX_PORT = 65_535;

    private final List<Violation> violations = new ArrayList<>();

    /** Refuses the start if a check has failed. */
    public void enforce() {
        if (!violations.isEmpty()) {
            throw new InvalidSettingsException(violations);
        }
    }

    public void range(String name, Number value, int min, int max) {
        require(value.doubleValue() >= min, name, value, "must be greater than or equal to " + min);
        require(value.doubleValue() <= max, name, value, "must be less than or equal to " + max);
    }

    public void range(String name, Duration value, int min, ChronoUnit minUnit, int max, ChronoUnit maxUnit) {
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

    public void notBlank(String name, String value) {
        require(!value.isBlank(), name, value, "must not be blank");
    }

    /** Java replaces the bytes that it cannot read in the locale, so different texts become equal. */
    void readable(String name, @Nullable String value) {
        matches(name, value, "[^\\uFFFD]*", "has characters that cannot be read in this locale; set LC_ALL=C.UTF-8");
    }

    public void matches(String name, @Nullable String value, String pattern, String rule) {
        require(value == null || value.matches(pattern), name, value, rule);
    }

    void require(boolean holds, String name, @Nullable Object value, String rule) {
        if (!holds) {
            violations.add(new Violation("dispatch." + name, value, rule));
        }
    }
}
