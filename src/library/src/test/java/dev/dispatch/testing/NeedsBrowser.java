package dev.dispatch.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIf;

/** Skips a test or its class on machines without Chromium and its driver. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(
        value = "dev.dispatch.testing.Browser#isInstalled",
        disabledReason = "Needs Chromium and chromedriver on the PATH: apt-get install chromium chromium-driver")
@Slow
public @interface NeedsBrowser {}
