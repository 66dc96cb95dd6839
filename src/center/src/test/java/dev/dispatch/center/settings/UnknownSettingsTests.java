package dev.dispatch.center.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.settings.UnknownSettings;
import dev.dispatch.testing.LoggedWarnings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class UnknownSettingsTests {
    @RegisterExtension
    static final LoggedWarnings warnings = new LoggedWarnings(UnknownSettings.class);

    @Test
    void centerWarnsOnlyOfTheMistypedSetting(CapturedOutput output) {
        new ApplicationContextRunner()
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .withUserConfiguration(SettingsConfiguration.class)
                .withPropertyValues(
                        "dispatch.store=none",
                        "dispatch.store.fiel=heroes.db",
                        "dispatch.hero.maxWound=0",
                        "dispatch.city=Gotham",
                        "dispatch.cluster.minimum-centers=2")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll().lines().filter(line -> line.contains(" has no effect ")))
                .singleElement()
                .asString()
                .contains("dispatch.store.fiel");
    }
}
