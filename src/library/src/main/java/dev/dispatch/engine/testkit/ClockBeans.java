package dev.dispatch.engine.testkit;

import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Gives the beans of an application the time of the test. It replaces each bean that is a system clock, and adds a
 * clock if there is none. A fixed, mocked or custom clock stays, because a test has probably brought it.
 */
record ClockBeans(ManualClock test) implements BeanFactoryPostProcessor, BeanPostProcessor {

    /** The usual precisions of {@link Clock#tick}. Zero stands for the plain clock. */
    private static final List<Duration> TICKS = List.of(
            Duration.ZERO, Duration.ofNanos(1_000), Duration.ofMillis(1), Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** Runs after the ordered processors, so it sees the beans of auto-configurations and of {@code @MockitoBean}. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Clock.class, true, false).length == 0) {
            RootBeanDefinition clock = new RootBeanDefinition(Clock.class, test::asClock);
            clock.setFallback(true); // the application may have an InstantSource
            ((BeanDefinitionRegistry) beans).registerBeanDefinition("dispatchClock", clock);
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // Calls no method of a mock or of a lazy proxy
        if (!(bean instanceof InstantSource) || !bean.getClass().getName().startsWith("java.time.")) {
            return bean;
        }
        if (bean instanceof Clock clock) {
            return replace(clock);
        }
        return bean.equals(InstantSource.system()) ? (InstantSource) test::now : bean;
    }

    private Clock replace(Clock clock) {
        ZoneId zone = clock.getZone();
        return TICKS.stream()
                .filter(tick -> clock.equals(Clock.tick(Clock.system(zone), tick)))
                .findFirst()
                .map(tick -> Clock.tick(test.asClock().withZone(zone), tick))
                .orElse(clock);
    }
}
