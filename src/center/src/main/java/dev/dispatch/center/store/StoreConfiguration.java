package dev.dispatch.center.store;

import dev.dispatch.settings.DispatchProperties;
import java.time.InstantSource;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class StoreConfiguration {
    /** The library asks for this bean before it connects to the store. */
    @Bean
    HeroImport heroImport(DispatchProperties properties, ApplicationEventPublisher events) {
        if (properties.store().url() != null) {
            AnonymousTimeZone.hideDefault();
        }
        return new HeroImport(
                properties.cluster().name(),
                InstantSource.system(),
                refusal -> AvailabilityChangeEvent.publish(events, refusal, LivenessState.BROKEN));
    }
}
