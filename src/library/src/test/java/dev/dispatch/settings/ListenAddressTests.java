package dev.dispatch.settings;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.testing.TestSettings;
import org.junit.jupiter.api.Test;

class ListenAddressTests {

    @Test
    void addressBeyondLoopbackIsRefusedWithoutPassword() {
        assertRefused(
                "dispatch.bind-address=0.0.0.0",
                "dispatch.bind-address=0.0.0.0: must be a loopback address such as 127.0.0.1, unless dispatch.password is set");
    }

    private static void assertRefused(String setting, String reason) {
        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(() -> ListenAddress.requireUsable(TestSettings.of(setting)))
                .withMessageStartingWith(reason);
    }
}
