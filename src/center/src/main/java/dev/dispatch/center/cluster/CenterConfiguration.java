package dev.dispatch.center.cluster;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.settings.HttpAddress;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.ListenAddress;
import dev.dispatch.worker.WorkerInstances;
import java.net.InetAddress;
import java.time.InstantSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Offers what a center takes from the library's member as beans. */
@Configuration(proxyBeanMethods = false)
class CenterConfiguration {
    private static final int FIRST_PORT = 4900;

    /** The library shuts the member down. */
    @Bean(destroyMethod = "")
    HazelcastInstance hazelcast(ClusterMember member) {
        return member.hazelcast();
    }

    @Bean
    TaskFailures taskFailures(ClusterMember member) {
        return member::failuresOf;
    }

    @Bean
    InstantSource clock() {
        return InstantSource.system();
    }

    @Bean
    LocalCenter localCenter(
            ClusterMember member,
            WorkerInstances instances,
            DispatchProperties properties,
            CenterProperties settings,
            InstantSource clock) {
        InetAddress bind = ListenAddress.bindAddress(properties);
        String city = instances.ownName();
        int port = HttpAddress.choosePort(settings, bind, port(city));
        boolean isPod = properties.cluster().discovery() == DispatchProperties.Discovery.KUBERNETES;
        // Behind published ports, the public URL is known only once a browser uses it; behind a service, all centers
        // have its URL
        boolean isUrlPublic = settings.publicUrl() != null || (settings.publishedPorts() == null && !isPod);
        String url = HttpAddress.url(settings, bind, LocalCenter.addressOf(member), port);
        LocalCenter center =
                new LocalCenter(member, city, clock, port, url, isUrlPublic, isPod ? member.hostName() : "");
        member.keepName(center::url);
        return center;
    }

    /** The default port of a city; other cities share the first port after those of the list. */
    private static int port(String city) {
        int place = City.place(city);
        return FIRST_PORT + (place >= 0 ? place : City.ALL.size());
    }
}
