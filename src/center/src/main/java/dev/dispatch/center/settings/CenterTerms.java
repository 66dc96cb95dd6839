package dev.dispatch.center.settings;

import dev.dispatch.grid.settings.Terms;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The engine's messages as users of a center know them: an instance is a center, and a setting is an environment
 * variable.
 */
public final class CenterTerms extends Terms {
    private static final Pattern SETTING = Pattern.compile("\\bdispatch(\\.[a-z][a-z-]*)+");

    @Override
    protected String translate(String template) {
        return SETTING.matcher(template)
                .replaceAll(setting -> variable(setting.group()))
                .replaceAll("\\b([Aa])n instance", "$1 center")
                .replace("instance", "center");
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
