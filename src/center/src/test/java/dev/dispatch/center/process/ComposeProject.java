package dev.dispatch.center.process;

import com.github.dockerjava.api.model.Container;
import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ComposeContainer;
import org.testcontainers.containers.DockerComposeContainer;

/** The Compose file, run by the Compose of this machine: v2, or v1 where v2 is not installed. */
final class ComposeProject {
    private static final String PROJECT = "com.docker.compose.project";
    private static final List<File> FILES =
            List.of(new File("docker-compose.yml"), new File("src/center/src/test/resources/docker-compose.test.yml"));

    /** Testcontainers appends random letters to it, and does not tell the result. */
    private final String prefix = "dispatch-" + UUID.randomUUID().toString().substring(0, 8);

    private final boolean hasV2 =
            Answer.of(Map.of(), "docker", "compose", "version").status() == 0;
    private final ComposeContainer v2 = new ComposeContainer(prefix, FILES).withPull(false);
    private final DockerComposeContainer<?> v1 = new DockerComposeContainer<>(prefix, FILES).withPull(false);
    private final Map<String, String> settings;

    ComposeProject(Map<String, String> settings) {
        this.settings = new HashMap<>(settings);
    }

    /** Changes a variable for the next commands. */
    void set(String variable, String value) {
        settings.put(variable, value);
    }

    /** Starts the database and this many centers, or stops the youngest ones. */
    void up(int centers) {
        if (hasV2) {
            v2.withEnv(settings).withScaledService("center", centers).start();
        } else {
            v1.withEnv(settings).withScaledService("center", centers).start();
        }
    }

    void down(boolean removeVolumes) {
        if (hasV2) {
            v2.withEnv(settings).withRemoveVolumes(removeVolumes).stop();
        } else {
            v1.withEnv(settings).withRemoveVolumes(removeVolumes).stop();
        }
    }

    /** Runs a script that calls Compose, while this project is up. */
    Answer run(String script, Map<String, String> otherSettings) {
        Map<String, String> environment = new HashMap<>(settings);
        environment.putAll(otherSettings);
        environment.put("COMPOSE_PROJECT_NAME", list().get(0).getLabels().get(PROJECT));
        environment.put("COMPOSE_FILE", FILES.get(0) + ":" + FILES.get(1));
        return Answer.of(environment, script);
    }

    /**
     * The ids of this project's containers, also of stopped ones, that match filters such as {@code status=running}.
     */
    List<String> containers(String... filters) {
        return list(filters).stream().map(Container::getId).toList();
    }

    private List<Container> list(String... filters) {
        var list = DockerClientFactory.lazyClient().listContainersCmd().withShowAll(true);
        for (String filter : filters) {
            String[] parts = filter.split("=", 2);
            list.withFilter(parts[0], List.of(parts[1]));
        }
        return list.exec().stream()
                .filter(container ->
                        container.getLabels().getOrDefault(PROJECT, "").startsWith(prefix))
                .toList();
    }
}
