package dev.dispatch.settings;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.unit.DataSize;

/**
 * Refuses a duration or a size whose unit Spring Boot would guess. It reads {@code 1M} as a minute, and a plain number
 * as milliseconds or bytes, although people may mean something larger.
 */
public final class UnitCheck extends AbstractBindHandler {

    private static final Pattern WITHOUT_UNIT = Pattern.compile("[+-]?0*[1-9]\\d*");
    private static final Pattern WITH_CAPITAL_M = Pattern.compile("([+-]?\\d+)M");

    public UnitCheck(BindHandler parent) {
        super(parent);
    }

    /** A rule such as "needs a unit" if the unit of this duration is unclear; otherwise null. */
    public static @Nullable String findProblem(String duration) {
        if (WITHOUT_UNIT.matcher(duration).matches()) {
            return "needs a unit, as in %1$sms, %1$ss, %1$sm, %1$sh or %1$sd".formatted(duration);
        }
        Matcher capital = WITH_CAPITAL_M.matcher(duration);
        return capital.matches()
                ? "could mean minutes or months; write %sm for minutes, or days such as 30d".formatted(capital.group(1))
                : null;
    }

    private static @Nullable String findProblemOfSize(String size) {
        return WITHOUT_UNIT.matcher(size).matches()
                ? "needs a unit, as in %1$sB, %1$sKB or %1$sMB".formatted(size)
                : null;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        Class<?> type = target.getType().toClass();
        if (type == Duration.class || type == DataSize.class) {
            String text =
                    context.getBinder().bind(name, Bindable.of(String.class)).orElse("");
            String problem = type == Duration.class ? findProblem(text.strip()) : findProblemOfSize(text.strip());
            if (problem != null) {
                throw new InvalidSettingsException(name.toString(), text, problem);
            }
        }
        return super.onStart(name, target, context);
    }
}
