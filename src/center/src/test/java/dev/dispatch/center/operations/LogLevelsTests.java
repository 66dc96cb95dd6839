package dev.dispatch.center.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class LogLevelsTests {
    @Test
    void oneSettingShowsAllWarnings() {
        new ApplicationContextRunner()
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .withPropertyValues("logging.hidden=warn")
                .run(context -> {
                    Map<String, LogLevel> levels = Binder.get(context.getEnvironment())
                            .bind("logging.level", Bindable.mapOf(String.class, LogLevel.class))
                            .get();

                    assertThat(levels).hasSizeGreaterThan(2);
                    assertThat(levels.values()).allMatch(level -> level.compareTo(LogLevel.WARN) <= 0);
                });
    }

    /** Hazelcast warns with a stack trace when a partition migrates, or when a center leaves. */
    @Test
    void expectedFailuresOfARebalanceAreHidden() {
        new ApplicationContextRunner()
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .run(context -> assertThat(context.getEnvironment().getProperty("logging.level.com.hazelcast"))
                        .isEqualTo("off"));
    }
}
