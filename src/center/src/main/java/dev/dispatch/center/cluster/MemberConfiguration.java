package dev.dispatch.center.cluster;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.grid.cluster.Announcements;
import dev.dispatch.grid.cluster.GridMember;
import dev.dispatch.grid.cluster.Handover;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.LocalInstance;
import dev.dispatch.grid.cluster.NameClaims;
import dev.dispatch.grid.cluster.PermitSource;
import dev.dispatch.grid.cluster.checks.AloneCheck;
import dev.dispatch.grid.member.ClusterClock;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.member.MemberStarter;
import dev.dispatch.grid.member.tls.PasswordKey;
import dev.dispatch.grid.metrics.Meters;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.settings.DispatchProperties;
import java.time.InstantSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;

/** Starts the Hazelcast member of this center, and offers the parts of its {@link GridMember} as beans. */
@Configuration(proxyBeanMethods = false)
class MemberConfiguration {

    /** Other packages add their data structures with a {@link MemberConfigCustomizer}. */
    @Bean
    Config hazelcastConfig(DispatchProperties properties, ObjectProvider<MemberConfigCustomizer> customizers) {
        return MemberConfig.of(properties, null, config -> {
            customizers.orderedStream().forEach(customizer -> customizer.customize(config));
            GridMember.configure(config);
        });
    }

    @Bean
    PasswordKey passwordKey(DispatchProperties properties) {
        return new PasswordKey(properties);
    }

    @Bean(destroyMethod = "shutdown")
    HazelcastInstance hazelcastInstance(
            Config config,
            DispatchProperties properties,
            PasswordKey password,
            ObjectProvider<SslBundles> bundles,
            LoggingSystem logging) {
        return new MemberStarter(bundles.getIfAvailable(), logging).start(config, properties, password, null);
    }

    @Bean
    InstantSource clusterClock(HazelcastInstance hazelcast, DispatchProperties properties) {
        return ClusterClock.of(hazelcast, properties);
    }

    @Bean
    TaskFailures taskFailures(Meters meters) {
        return new TaskFailures(meters);
    }

    @Bean
    NameClaims nameClaims(HazelcastInstance hazelcast, PasswordKey password, DispatchProperties properties) {
        return new NameClaims(hazelcast, password, properties, City.ALL);
    }

    /** A center is always idle, because the turns of heroes run inside their rosters, and migrate with them. */
    @Bean
    GridMember gridMember(
            NameClaims claims, InstantSource clusterClock, TaskFailures failures, ApplicationEventPublisher events) {
        return new GridMember(claims, clusterClock, failures, () -> PermitSource.ALWAYS, () -> true, events);
    }

    @Bean
    Instances instances(GridMember member) {
        return member.instances();
    }

    @Bean
    LocalInstance localInstance(GridMember member) {
        return member.instances().self();
    }

    @Bean
    Announcements announcements(GridMember member) {
        return member.announcements();
    }

    @Bean
    Handover handover(GridMember member) {
        return member.handover();
    }

    @Bean
    AloneCheck aloneCheck(GridMember member) {
        return member.aloneCheck();
    }

    @Bean
    MemberLifecycle memberLifecycle(GridMember member) {
        return new MemberLifecycle(member);
    }

    /** Leaves after the web server has stopped and before the turns end, so heroes take turns until they have moved. */
    record MemberLifecycle(GridMember member)
            implements SmartInitializingSingleton, SmartLifecycle, ApplicationListener<ContextClosedEvent> {

        /** Spring has registered all listeners by now. */
        @Override
        public void afterSingletonsInstantiated() {
            member.acceptAnnouncements();
        }

        @Override
        public void start() {
            member.join();
        }

        /** This event comes before the web server stops, so open pages still show the shutdown. */
        @Override
        public void onApplicationEvent(ContextClosedEvent event) {
            member.announceStop();
        }

        @Override
        public void stop() {
            member.leave();
        }

        @Override
        public boolean isRunning() {
            return member.isJoined();
        }

        @Override
        public int getPhase() {
            return LifecyclePhase.MEMBERSHIP;
        }
    }
}
