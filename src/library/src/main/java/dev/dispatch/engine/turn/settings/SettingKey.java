package dev.dispatch.engine.turn.settings;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.boot.env.PropertySourceInfo;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * A property or variable that addresses a kind or a job, as the user has written it. Spring Boot's own names would not
 * do, because they drop all characters besides ASCII letters and digits.
 *
 * @param text the whole key
 * @param section {@code workers}, {@code recurring}, or the typo {@code worker}
 * @param rest the name of the kind or job, followed by that of the setting
 */
record SettingKey(PropertySource<?> source, String text, boolean isVariable, String section, String rest) {

    private static final Pattern PROPERTY = Pattern.compile("(?is)dispatch\\.(workers?|recurring)[.\\[](.+)");

    /** {@code DISPATCH_RECURRING_KIND} is another setting. */
    private static final Pattern VARIABLE = Pattern.compile("(?is)dispatch_(workers?|recurring)_(?!kind$)(.+)");

    private static final Pattern SEPARATORS = Pattern.compile("[\\p{Punct}\\s]");

    /** One way to divide the key into the name of a kind or job, and that of a setting. */
    record Parts(String name, String setting) {}

    /** Empty if the key addresses no kind or job. */
    static Optional<SettingKey> of(PropertySource<?> source, String text) {
        String prefix =
                source instanceof PropertySourceInfo info && info.getPrefix() != null ? info.getPrefix() + "_" : "";
        if (!text.regionMatches(true, 0, prefix, 0, prefix.length())) {
            return Optional.empty();
        }
        String name = text.substring(prefix.length());
        boolean isVariable = source instanceof SystemEnvironmentPropertySource
                && VARIABLE.matcher(name).matches();
        Matcher key = (isVariable ? VARIABLE : PROPERTY).matcher(name);
        return key.matches()
                ? Optional.of(
                        new SettingKey(source, text, isVariable, key.group(1).toLowerCase(Locale.ROOT), key.group(2)))
                : Optional.empty();
    }

    /** The setting can begin after any separator, because both a name and a setting can contain some. */
    List<Parts> parts() {
        String separators = isVariable ? "_" : ".[";
        return IntStream.range(-1, rest.length())
                .filter(index -> index < 0 || separators.indexOf(rest.charAt(index)) >= 0)
                .mapToObj(index -> new Parts(
                        rest.substring(0, Math.max(0, index)).replaceFirst("^\\[?(.*)]$", "$1"),
                        rest.substring(index + 1)))
                .toList();
    }

    /** A name without its case and its separators. */
    static String relaxed(String name) {
        String composed = Normalizer.normalize(name, Normalizer.Form.NFC);
        return SEPARATORS.matcher(composed).replaceAll("").toUpperCase(Locale.ROOT);
    }

    /** Spells a name exactly, in the style of this key. */
    String spell(String name) {
        return isVariable ? SEPARATORS.matcher(name).replaceAll("_").toUpperCase(Locale.ROOT) : name;
    }

    /** Whether two relaxed names differ in at most one letter, or in the order of two neighbors. */
    static boolean isNear(String typed, String name) {
        int shorter = Math.min(typed.length(), name.length());
        int start = 0;
        while (start < shorter && typed.charAt(start) == name.charAt(start)) {
            start++;
        }
        int end = 0;
        while (start + end < shorter
                && typed.charAt(typed.length() - 1 - end) == name.charAt(name.length() - 1 - end)) {
            end++;
        }
        String wrong = typed.substring(start, typed.length() - end);
        String right = name.substring(start, name.length() - end);
        // Short names and numbered names often differ like this on purpose
        if (name.length() < 4 || (wrong + right).chars().anyMatch(Character::isDigit)) {
            return typed.equals(name);
        }
        return (wrong.length() <= 1 && right.length() <= 1)
                || (wrong.length() == 2 && right.contentEquals(new StringBuilder(wrong).reverse()));
    }

    /** Whether two relaxed names differ only in a code at their end, as {@code shop-de} and {@code shop-dk} do. */
    static boolean hasOtherCode(String typed, String name) {
        return typed.length() == name.length()
                && !typed.equals(name)
                && typed.regionMatches(0, name, 0, name.length() - 2);
    }
}
