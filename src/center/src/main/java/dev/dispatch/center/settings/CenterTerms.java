package dev.dispatch.center.settings;

import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.SettingNames;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The library's messages as users of a center know them: an instance is a center, and a setting is an environment
 * variable.
 */
public final class CenterTerms {
    /** Only whole words, so that a path or a URL stays as it is. */
    private static final Pattern INSTANCE = Pattern.compile("(?<=^| )(?:([Aa])n )?instance(s?)(?=$|[ ,;:]|\\.(?: |$))");

    private static final Pattern SETTING = Pattern.compile(SettingNames.of(DispatchProperties.class).stream()
            .map(name -> Pattern.quote("dispatch." + name))
            .collect(Collectors.joining("|", "(?<![\\w/])(?:", ")(?![\\w-])")));

    private CenterTerms() {}

    /** Translates a message of the library. */
    public static String of(@Nullable String message) {
        String withVariables =
                SETTING.matcher(String.valueOf(message)).replaceAll(setting -> variable(setting.group()));
        return INSTANCE.matcher(withVariables).replaceAll(word -> word.group(1) == null ? "center$2" : "$1 center$2");
    }

    /** The environment variable of a property. */
    public static String variable(String setting) {
        return switch (setting) {
            case "dispatch.instance-name" -> "CITY_NAME";
            case "dispatch.cluster.minimum-instances" -> "DISPATCH_CLUSTER_MINIMUM_CENTERS";
            case "dispatch.port" -> "PORT";
            case "dispatch.store.type" -> "DISPATCH_STORE";
            default -> setting.replaceAll("\\[.*", "").replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
        };
    }
}
