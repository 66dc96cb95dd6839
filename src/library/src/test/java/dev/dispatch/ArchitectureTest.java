package dev.dispatch;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import dev.dispatch.testing.ArchitectureRules;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.TestWorkers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.scheduling.TaskScheduler;

/** The order of the packages, and which libraries each may use. */
@AnalyzeClasses(
        packages = "dev.dispatch",
        importOptions = {DoNotIncludeTests.class, ArchitectureRules.Written.class})
class ArchitectureTest {

    /** Our packages from the bottom up; each may depend on those above its line, except as {@link #HIDDEN} says. */
    private static final List<String> BOTTOM_UP = List.of(
            "engine.shard.common",
            "engine.shard.mailbox",
            "engine.shard.history",
            "engine.shard.worker",
            "engine.shard.poll",
            "engine.shard.save",
            "engine.shard.query",
            "engine.shard.memory",
            "engine.shard.storeless",
            "engine.shard",
            "engine.shard.schedule",
            "worker",
            "settings",
            "engine.background",
            "engine.cluster.member.tls",
            "engine.cluster.member.network",
            "engine.cluster.member.internals",
            "engine.cluster.member",
            "engine.cluster.member.transport",
            "engine.cluster.checks",
            "engine.cluster",
            "engine.cluster.protocol",
            "engine.cluster.shards",
            "engine.cluster.heap",
            "hook",
            "engine.state.exact",
            "engine.state.check",
            "engine.state.unknown",
            "engine.state",
            "engine.store.sql.session",
            "engine.store.sql",
            "engine.store.sql.dialect",
            "engine.store.sql.pool",
            "engine.store.outbox",
            "engine.store.outbox.table",
            "engine.store.outbox.writer",
            "engine.store.tables",
            "engine.store",
            "engine.store.membership",
            "engine.turn.settings",
            "engine.turn.pool",
            "engine.turn.limits",
            "engine.turn.observation",
            "engine.turn",
            "engine.turn.deploy",
            "engine.turn.recurring",
            "engine.client.watch",
            "engine.client",
            "engine.client.beans",
            "engine.testkit",
            "engine.console.overview",
            "engine.console",
            "engine.spring.settings",
            "engine.spring.lifecycle",
            "engine.spring",
            "engine");

    /** What packages further up may not depend on, with the only packages that may. */
    private static final Map<String, Set<String>> HIDDEN = Map.of(
            "engine.state",
                    Set.of(
                            "engine.turn",
                            "engine.turn.deploy",
                            "engine.turn.recurring",
                            "engine.client.watch",
                            "engine.client",
                            "engine.client.beans",
                            "engine.testkit",
                            "engine.spring.lifecycle"),
            "engine.turn",
                    Set.of(
                            "engine.turn.deploy",
                            "engine.turn.recurring",
                            "engine.client.watch",
                            "engine.client",
                            "engine.client.beans",
                            "engine.testkit",
                            "engine.console",
                            "engine.spring.lifecycle",
                            "engine.spring"),
            "engine.console", Set.of("engine.spring.lifecycle", "engine.spring"),
            "engine.state.exact", Set.of("engine.state.check", "engine.state.unknown", "engine.state"),
            "engine.state.check", Set.of("engine.state"),
            "engine.state.unknown", Set.of("engine.state"),
            "engine.spring", Set.of());

    @ArchTest
    static void gridAndLibraryKnowNoHero(JavaClasses unused) throws IOException {
        Pattern words = Pattern.compile("(?i)hero|patrol|CITY_NAME");
        try (Stream<Path> grid = Files.walk(Path.of("src/library/src/main/java"));
                Stream<Path> library = Files.walk(Path.of("src/library/src/main/java"))) {
            assertThat(Stream.concat(grid, library)
                            .filter(Files::isRegularFile)
                            .filter(file ->
                                    words.matcher(contentOf(file.toFile())).find()))
                    .isEmpty();
        }
    }

    @ArchTest
    static final ArchRule workerHoldsOnlyWhatUsersTouch = classes()
            .that()
            .resideInAPackage("dev.dispatch.worker")
            .and()
            .doNotHaveSimpleName("package-info")
            .should()
            .bePublic();

    @ArchTest
    static final ArchRule backgroundTasksBeginNoTraces = noClasses()
            .should()
            .dependOnClassesThat()
            .areAssignableTo(TaskScheduler.class)
            .because("OpenTelemetry's agent begins a trace for each task of such a scheduler; use TaskThread");

    /** A reader can then begin at the bottom. A nested class counts as part of its file. */
    @ArchTest
    static void cyclesInAShardAreSmall(JavaClasses classes) {
        Map<Class<?>, Set<Class<?>>> reachable = new HashMap<>();
        var isInShard = resideInAPackage("dev.dispatch.engine.shard..");
        for (JavaClass type : classes.that(isInShard)) {
            Set<Class<?>> targets = reachable.computeIfAbsent(type.reflect().getNestHost(), any -> new HashSet<>());
            type.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(isInShard)
                    .forEach(target -> targets.add(target.reflect().getNestHost()));
        }
        // Warshall's algorithm for the transitive closure
        reachable.forEach((via, further) -> reachable.values().stream()
                .filter(targets -> targets.contains(via))
                .forEach(targets -> targets.addAll(further)));

        assertThat(reachable)
                .isNotEmpty()
                .allSatisfy((type, targets) -> assertThat(targets)
                        .as("the cycle of %s", type.getSimpleName())
                        .filteredOn(target ->
                                reachable.getOrDefault(target, Set.of()).contains(type))
                        .hasSizeLessThanOrEqualTo(8));
    }

    @ArchTest
    static void dependenciesPointOneWay(JavaClasses classes) {
        ArchitectureRules.checkOrder(classes, BOTTOM_UP, HIDDEN, TestWorkers.class, AutoConfigureTestWorkers.class);
    }

    /** The packages of a layer stand together in the order, so the dependencies between layers point one way too. */
    @ArchTest
    static void engineHasTenLayers(JavaClasses unused) {
        List<String> layers = new ArrayList<>();
        BOTTOM_UP.stream()
                .filter(name -> name.startsWith("engine."))
                .map(name -> name.split("\\.", -1)[1])
                .filter(layer -> layers.isEmpty() || !layers.getLast().equals(layer))
                .forEachOrdered(layers::add);

        assertThat(String.join(" ", layers))
                .isEqualTo("shard background cluster state store turn client testkit console spring");
    }

    private static final DescribedPredicate<JavaClass> SHARDS = resideInAnyPackage(
            "dev.dispatch.engine.shard.common",
            "dev.dispatch.engine.shard.history",
            "dev.dispatch.engine.shard.mailbox",
            "dev.dispatch.engine.shard.worker",
            "dev.dispatch.engine.shard.poll",
            "dev.dispatch.engine.shard.save",
            "dev.dispatch.engine.shard.query",
            "dev.dispatch.engine.shard.memory",
            "dev.dispatch.engine.shard.storeless",
            "dev.dispatch.engine.shard");

    @ArchTest
    static final ArchRule shardsArePlainJava = classes()
            .that(SHARDS)
            .should()
            .onlyDependOnClassesThat(SHARDS.or(resideInAnyPackage("java..", "org.jspecify..")));

    @ArchTest
    static final ArchTests shared = ArchTests.in(ArchitectureRules.class);
}
