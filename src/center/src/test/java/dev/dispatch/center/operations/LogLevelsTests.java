package dev.dispatch.center.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.internal.partition.PartitionServiceProxy;
import com.hazelcast.map.impl.operation.MapClearExpiredOperation;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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

    /** These classes warn with a stack trace when a partition migrates, or when a center leaves. */
    @ParameterizedTest
    @ValueSource(classes = {MapClearExpiredOperation.class, PartitionServiceProxy.class})
    void expectedFailuresOfARebalanceAreHidden(Class<?> logger) {
        new ApplicationContextRunner()
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .run(context -> assertThat(context.getEnvironment().getProperty("logging.level." + logger.getName()))
                        .isEqualTo("error"));
    }
}
