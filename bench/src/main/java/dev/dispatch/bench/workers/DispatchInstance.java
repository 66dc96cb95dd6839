package dev.dispatch.bench.workers;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.bench.peer.PeerOptions;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Starts a Spring Boot application with any build of Dispatch in this process. */
public final class DispatchInstance {

    private DispatchInstance() {}

    /** Starts the application. {@code kinds} registers the beans of its workers. */
    public static ConfigurableApplicationContext run(
            PeerOptions options, @Nullable DataSource database, Consumer<GenericApplicationContext> kinds) {
        return new SpringApplicationBuilder(AutoConfigured.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext context) -> {
                    kinds.accept(context);
                    if (database != null) {
                        context.registerBean(DataSource.class, () -> database);
                    }
                })
                .properties(
                        "spring.config.name=none",
                        "spring.autoconfigure.exclude=" + unwantedConfigurations(),
                        "spring.application.name=bench",
                        "dispatch.cluster.port=" + options.members().get(0),
                        "dispatch.bind-address=" + options.host(),
                        "dispatch.cluster.members=" + options.hosts(),
                        "dispatch.store.type=" + (database == null ? "none" : "application"))
                .run();
    }

    @EnableAutoConfiguration
    static final class AutoConfigured {}

    /** The class path has all libraries of a center, which this application would not have. */
    private static String unwantedConfigurations() {
        return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> !name.endsWith(".WorkersAutoConfiguration"))
                .collect(Collectors.joining(","));
    }

    /**
     * Whether all instances have joined, and migrations and backups are done. The API of Dispatch does not show the
     * latter.
     */
    public static boolean isReady(int instances) {
        return Hazelcast.getAllHazelcastInstances().stream()
                .anyMatch(member -> countDataMembers(member) == instances
                        && member.getPartitionService().isClusterSafe());
    }

    /** The cluster is also safe while a new instance is a lite member, before any worker has moved. */
    private static long countDataMembers(HazelcastInstance member) {
        return member.getCluster().getMembers().stream()
                .filter(each -> !each.isLiteMember())
                .count();
    }
}
