package dev.dispatch.testing;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.File;
import java.lang.reflect.Parameter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Reads settings with their defaults, from the tables of the manual and from the code. */
public final class SettingTables {
    private static final Pattern SETTING =
            Pattern.compile("(?m)^(?:\\| `([A-Z_]+)` )?\\| `(dispatch\\.[^`]+)` \\| `?([^`|]+?)`? \\|.+\\|$");

    /** Properties with their defaults, which are empty for none. */
    public static Map<String, String> settings(String prefix, Class<?> type) {
        Map<String, String> settings = new HashMap<>();
        for (Parameter parameter : type.getDeclaredConstructors()[0].getParameters()) {
            String name = prefix + "."
                    + parameter.getName().replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
            Class<?> group = parameter.getType();
            settings.putAll(
                    group.isMemberClass() && group.isRecord()
                            ? settings(name, group)
                            : Map.of(name, defaultOf(parameter)));
        }
        return settings;
    }

    private static String defaultOf(Parameter parameter) {
        DefaultValue value = parameter.getAnnotation(DefaultValue.class);
        return value == null || List.of(value.value()).contains("Infinity") ? "" : String.join(",", value.value());
    }

    /** The rows of a page. Their groups are the variable, the property and the default. */
    public static Stream<MatchResult> rows(String page) {
        return SETTING.matcher(contentOf(new File("docs", page), StandardCharsets.UTF_8))
                .results();
    }

    public static Map<String, String> documentedSettings(String page) {
        return rows(page).collect(toMap(row -> row.group(2), row -> row.group(3).replace("–", "")));
    }

    private SettingTables() {}
}
