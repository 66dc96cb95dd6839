package dev.dispatch.center.store;

import com.hazelcast.config.MapConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.center.replay.Kind;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StoreLocation;
import dev.dispatch.engine.store.Dialect;
import dev.dispatch.engine.store.StoreConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class HeroStoreConfiguration {
    @Bean
    MemberConfigCustomizer runData() {
        return config -> config.addMapConfig(new MapConfig(ClusterRun.MAP).setBackupCount(MapConfig.MAX_BACKUP_COUNT));
    }

    /** Not used without a store: beans are fixed when the jar is built, and only the settings say whether there is one. */
    @Bean
    HikariDataSource storeConnections(DispatchProperties properties) {
        if (properties.store().url() != null) {
            AnonymousTimeZone.hideDefault();
        }
        return StoreLocation.of(properties)
                .map(location -> StoreConfiguration.connect(location, properties.store()))
                .orElseGet(HikariDataSource::new);
    }

    @Bean
    HeroDatabase heroDatabase(HikariDataSource storeConnections, DispatchProperties properties, Kind<?> kind) {
        return new HeroDatabase(
                storeConnections,
                properties.store().url() != null ? Dialect.POSTGRESQL : Dialect.SQLITE,
                StoreLocation.of(properties).map(StoreLocation::toString).orElse("none"),
                properties.cluster().name(),
                kind);
    }
}
