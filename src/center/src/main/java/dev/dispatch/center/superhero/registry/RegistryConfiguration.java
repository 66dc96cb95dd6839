package dev.dispatch.center.superhero.registry;

import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.HeapCapacity;
import dev.dispatch.grid.registry.RosterMerges;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StoreLocation;
import dev.dispatch.grid.store.StoreStatus;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;

@Configuration(proxyBeanMethods = false)
class RegistryConfiguration {
    static final String ROSTERS = "rosters";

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

    @Bean
    MemberConfigCustomizer rosterData(DispatchProperties properties) {
        int backups = properties.cluster().backups();
        return config -> {
            MapConfig rosters = Rosters.mapConfig(ROSTERS, backups, RegistryMergePolicy.class);
            config.addMapConfig(rosters);
            config.addMapConfig(new MapConfig(PlannedTerminations.MAP)
                    .setBackupCount(backups)
                    .setTimeToLiveSeconds((int) PlannedTerminations.RETENTION.toSeconds())
                    .setMergePolicyConfig(rosters.getMergePolicyConfig()));
            CompactType.register(config, HeroProtocol.types());
        };
    }

    @Bean
    Rosters rosters(HazelcastInstance hazelcast, Instances instances, DispatchProperties properties) {
        return new Rosters(
                hazelcast,
                instances,
                ROSTERS,
                StoreLocation.of(properties).isPresent(),
                "The heroes are not loaded yet");
    }

    @Bean
    RosterMerges rosterMerges(HazelcastInstance hazelcast, Rosters rosters, TaskFailures failures) {
        IMap<UUID, PlannedTermination> plans = hazelcast.getMap(PlannedTerminations.MAP);
        return new RosterMerges(rosters, () -> copy(plans), failures).listenTo(hazelcast);
    }

    private static List<Supplier<CompletionStage<Boolean>>> copy(IMap<UUID, PlannedTermination> plans) {
        return plans.getAll(plans.localKeySet()).values().stream()
                .<Supplier<CompletionStage<Boolean>>>map(
                        plan -> () -> plans.submitToKey(plan.id(), new PlannedTermination.MergeTermination(plan)))
                .toList();
    }

    @Bean
    HeapCapacity heapCapacity(Instances instances, DispatchProperties properties) {
        return new HeapCapacity(instances, properties);
    }

    @Bean
    @DependsOn("rosterMerges") // which closes the gate during a merge
    HeroRosterClient rosterClient(
            Rosters rosters, Instances instances, DispatchProperties properties, StoreStatus store) {
        return new HeroRosterClient(
                rosters,
                instances,
                properties,
                () -> store.isProgressing(System.nanoTime()),
                System::nanoTime,
                LockSupport::parkNanos);
    }
}
