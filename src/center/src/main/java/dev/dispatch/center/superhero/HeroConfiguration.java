package dev.dispatch.center.superhero;

import dev.dispatch.center.settings.CenterProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class HeroConfiguration {

    @Bean
    TurnRules rules(CenterProperties properties) {
        CenterProperties.Hero hero = properties.hero();
        return new TurnRules(
                hero.turnInterval(),
                hero.restProbability(),
                hero.winProbability(),
                hero.maxWound(),
                hero.maxRecovery());
    }
}
