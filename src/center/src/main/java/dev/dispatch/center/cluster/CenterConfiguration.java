package dev.dispatch.center.cluster;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import com.hazelcast.spring.context.SpringManagedContext;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.settings.HttpAddress;
import dev.dispatch.grid.cluster.LocalInstance;
import dev.dispatch.grid.cluster.NameClaims;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.member.HostName;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.metrics.Meters;
import dev.dispatch.grid.metrics.MicrometerMeters;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.ListenAddress;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.List;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Turns an instance of the engine into a dispatch center. */
@Configuration(proxyBeanMethods = false)
public class CenterConfiguration {
    /** Incremented by a version whose centers cannot share a cluster with older ones. */
    public static final int PROTOCOL = 4;

    private static final int FIRST_PORT = 4900;

    @Bean
    MemberConfigCustomizer centerData(CenterProperties settings, ApplicationContext context) {
        CenterProperties.Hero hero = settings.hero();
        return config -> {
            // All centers of a cluster must have the same attributes
            config.getMemberAttributeConfig()
                    .setAttribute(MemberConfig.PROTOCOL_VERSION, "" + PROTOCOL)
                    .setAttribute(
                            "DISPATCH_HERO_TURN_INTERVAL", hero.turnInterval().toMillis() + "ms")
                    .setAttribute("DISPATCH_HERO_REST_PROBABILITY", "" + hero.restProbability())
                    .setAttribute("DISPATCH_HERO_WIN_PROBABILITY", "" + hero.winProbability())
                    .setAttribute("DISPATCH_HERO_MAX_WOUND", "" + hero.maxWound())
                    .setAttribute("DISPATCH_HERO_MAX_RECOVERY", "" + hero.maxRecovery());
            // Tasks with @SpringAware get the beans of the center where they run
            config.setManagedContext(new SpringManagedContext(context));
            config.addMapConfig(Logins.mapConfig());
            CompactType.register(
                    config,
                    List.of(
                            recordType("dispatch.takeover", Takeover.class),
                            recordType("dispatch.center-status", Center.class),
                            ShutdownTask.TYPE));
        };
    }

    @Bean
    Meters meters(MeterRegistry registry) {
        return new MicrometerMeters(registry);
    }

    @Bean
    LocalCenter localCenter(
            LocalInstance instance,
            NameClaims claims,
            DispatchProperties properties,
            CenterProperties settings,
            InstantSource clusterClock) {
        InetAddress bind = ListenAddress.bindAddress(properties);
        int port = HttpAddress.choosePort(settings, bind, port(instance.name()));
        boolean isPod = properties.cluster().discovery() == DispatchProperties.Discovery.KUBERNETES;
        // Behind published ports, the public URL is known only once a browser uses it; behind a service, all centers
        // have its URL
        boolean isUrlPublic = settings.publicUrl() != null || (settings.publishedPorts() == null && !isPod);
        LocalCenter center = new LocalCenter(
                instance,
                clusterClock,
                port,
                HttpAddress.url(settings, bind, instance.address(), port),
                isUrlPublic,
                isPod ? HostName.local() : "");
        instance.extend(center::url, center::withFigures);
        claims.renewAtStart(instance);
        return center;
    }

    /** The default port of a city; other cities share the first port after those of the list. */
    private static int port(String city) {
        int place = City.place(city);
        return FIRST_PORT + (place >= 0 ? place : City.ALL.size());
    }
}
