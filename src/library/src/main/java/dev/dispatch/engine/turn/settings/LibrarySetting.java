package dev.dispatch.engine.turn.settings;

import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.UnitCheck;
import java.util.List;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * A setting that applications have besides {@code DispatchProperties} and {@link WorkerSettings}. Each one is read only
 * when it is needed, so an invalid setting of a disabled part refuses no start.
 */
public record LibrarySetting<T>(String name, Class<T> type, T byDefault) {
    public static final LibrarySetting<Boolean> ENABLED = flag("dispatch.enabled", true);
    public static final LibrarySetting<Boolean> CALLER_ONLY = flag("dispatch.caller-only", false);
    public static final LibrarySetting<String> RECURRING_KIND = text("dispatch.recurring-kind", "recurring");
    public static final LibrarySetting<Boolean> WEB_ENABLED = flag("dispatch.web.enabled", true);
    public static final LibrarySetting<String> WEB_PATH = text("dispatch.web.path", "/dispatch");
    public static final LibrarySetting<String> WEB_ROLE = text("dispatch.web.role", "DISPATCH");
    public static final LibrarySetting<String> WEB_AUTHORITY = text("dispatch.web.authority", "");
    public static final LibrarySetting<String> WEB_READ_ONLY_ROLE = text("dispatch.web.read-only-role", "");
    public static final LibrarySetting<Boolean> WEB_LOCAL = flag("dispatch.web.local", false);
    public static final LibrarySetting<String> WEB_TRACE_URL = text("dispatch.web.trace-url", "");

    public static final List<LibrarySetting<?>> ALL = List.of(
            ENABLED,
            CALLER_ONLY,
            RECURRING_KIND,
            WEB_ENABLED,
            WEB_PATH,
            WEB_ROLE,
            WEB_AUTHORITY,
            WEB_READ_ONLY_ROLE,
            WEB_LOCAL,
            WEB_TRACE_URL);

    private static LibrarySetting<Boolean> flag(String name, boolean byDefault) {
        return new LibrarySetting<>(name, Boolean.class, byDefault);
    }

    private static LibrarySetting<String> text(String name, String byDefault) {
        return new LibrarySetting<>(name, String.class, byDefault);
    }

    public T valueIn(Environment settings) {
        return bind(settings, name, type).orElse(byDefault);
    }

    /** Reads any property. Throws an {@link InvalidSettingsException} if its value does not fit the type. */
    public static <V> BindResult<V> bind(Environment settings, String name, Class<V> type) {
        try {
            // Other durations than those of Dispatch follow the rules of Spring Boot
            BindHandler handler = name.startsWith("dispatch") ? new UnitCheck(BindHandler.DEFAULT) : null;
            return Binder.get(settings).bind(name, Bindable.of(type), handler);
        } catch (BindException e) {
            throw InvalidSettingsException.of(e);
        }
    }
}
