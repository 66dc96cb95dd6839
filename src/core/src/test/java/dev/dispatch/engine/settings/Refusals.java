package dev.dispatch.engine.settings;

import org.springframework.core.NestedExceptionUtils;
import java.util.Objects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.springframework.boot.test.context.assertj.AssertableApplicationContext;

/** Checks that a start was refused in one line. */
public final class Refusals {
    private Refusals() {}

    public static void assertRefused(AssertableApplicationContext context, String reason) {
        assertThat(context).hasFailed();
        assertThat(NestedExceptionUtils.getMostSpecificCause(Objects.requireNonNull(context.getStartupFailure())))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("\n");
    }
}
