package dev.dispatch.center.store;

import com.hazelcast.config.MapConfig;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.metrics.Meters;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StoreLocation;
import dev.dispatch.grid.sql.dialect.Dialects;
import dev.dispatch.grid.sql.pool.ConnectionPool;
import dev.dispatch.grid.store.StoreStatus;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

@Configuration(proxyBeanMethods = false)
class HeroStoreConfiguration {
    @Bean
    MemberConfigCustomizer runData() {
        return config -> config.addMapConfig(new MapConfig(HeroTable.MAP).setBackupCount(MapConfig.MAX_BACKUP_COUNT));
    }

    /**
     * Not used without a store: beans are fixed when the jar is built, and only the settings say whether there is one.
     */
    @Bean
    DataSource storeConnections(DispatchProperties properties) {
        if (properties.store().url() != null) {
            AnonymousTimeZone.hideDefault();
        }
        boolean isDurable = properties.store().acknowledge() == DispatchProperties.Acknowledge.STORED;
        return StoreLocation.of(properties)
                .<DataSource>map(location -> ConnectionPool.to(location, properties.store(), isDurable))
                .orElseGet(SimpleDriverDataSource::new);
    }

    @Bean
    StoreStatus storeStatus(Meters meters) {
        return new StoreStatus(meters);
    }

    @Bean
    HeroDatabase heroDatabase(DataSource storeConnections, DispatchProperties properties) {
        return new HeroDatabase(
                storeConnections,
                properties.store().url() != null ? Dialects.POSTGRESQL : Dialects.SQLITE,
                StoreLocation.of(properties).map(StoreLocation::toString).orElse("none"),
                properties.cluster().name());
    }
}
