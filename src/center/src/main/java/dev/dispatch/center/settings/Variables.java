package dev.dispatch.center.settings;

import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.SettingNames;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Names the library's settings by the environment variables that users of a center set. */
public final class Variables {
    private static final Pattern SETTING = Pattern.compile(SettingNames.of(DispatchProperties.class).stream()
            .map(name -> Pattern.quote("dispatch." + name))
            .collect(Collectors.joining("|", "(?<![\\w/])(?:", ")(?![\\w-])")));

    private Variables() {}

    /** Returns a message of the library with the variable in place of each setting. All other words stay. */
    public static String replaceSettings(@Nullable String message) {
        return SETTING.matcher(String.valueOf(message)).replaceAll(setting -> of(setting.group()));
    }

    /** The environment variable of a property. */
    public static String of(String setting) {
        return switch (setting) {
            case "dispatch.instance-name" -> "CITY_NAME";
            case "dispatch.cluster.minimum-instances" -> "DISPATCH_CLUSTER_MINIMUM_CENTERS";
            case "dispatch.port" -> "PORT";
            case "dispatch.store.type" -> "DISPATCH_STORE";
            default -> setting.replaceAll("\\[.*", "").replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
        };
    }
}
