package dev.dispatch.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.settings.StartRefusedException;
import java.util.Objects;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.core.NestedExceptionUtils;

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
