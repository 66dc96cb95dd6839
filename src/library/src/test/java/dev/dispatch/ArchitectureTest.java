package dev.dispatch;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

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
            "engine.model.roster",
            "engine.model.mailbox",
            "engine.model.history",
            "engine.model.value",
            "engine.model.query",
            "engine.model.memory",
            "engine.model.storeless",
            "engine.model",
            "engine.model.schedule",
            "worker",
            "engine.time",
            "settings",
            "engine.metrics",
            "engine.member.tls",
            "engine.member.network",
            "engine.member.internals",
            "engine.member",
            "engine.member.transport",
            "engine.instances.checks",
            "engine.instances",
            "engine.sql.session",
            "engine.sql",
            "engine.sql.dialect",
            "engine.sql.pool",
            "hook",
            "engine.settings",
            "engine.state.exact",
            "engine.state.check",
            "engine.state.unknown",
            "engine.state",
            "engine.cluster.protocol",
            "engine.cluster",
            "engine.cluster.heap",
            "engine.store.outbox",
            "engine.store.outbox.table",
            "engine.store.outbox.writer",
            "engine.store.tables",
            "engine.store",
            "engine.store.membership",
            "engine.overview",
            "engine.turn.pool",
            "engine.turn.limits",
            "engine.turn.observation",
            "engine.turn",
            "engine.turn.deploy",
            "engine.turn.recurring",
            "engine.call.watch",
            "engine.call",
            "engine.beans",
            "engine.testkit",
            "engine.console",
            "engine.lifecycle",
            "engine",
            "engine.boot");

    /** What packages further up may not depend on, with the only packages that may. */
    private static final Map<String, Set<String>> HIDDEN = Map.of(
            "engine.state",
                    Set.of(
                            "engine.turn",
                            "engine.turn.deploy",
                            "engine.turn.recurring",
                            "engine.call.watch",
                            "engine.call",
                            "engine.beans",
                            "engine.testkit",
                            "engine.lifecycle",
                            "engine"),
            "engine.turn",
                    Set.of(
                            "engine.turn.deploy",
                            "engine.turn.recurring",
                            "engine.call.watch",
                            "engine.call",
                            "engine.beans",
                            "engine.testkit",
                            "engine.console",
                            "engine.lifecycle",
                            "engine",
                            "engine.boot"),
            "engine.console", Set.of("engine", "engine.boot"),
            "engine.state.exact", Set.of("engine.state.check", "engine.state.unknown", "engine.state"),
            "engine.state.check", Set.of("engine.state"),
            "engine.state.unknown", Set.of("engine.state"),
            "engine.boot", Set.of());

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
    static void cyclesInTheModelAreSmall(JavaClasses classes) {
        Map<Class<?>, Set<Class<?>>> reachable = new HashMap<>();
        var isInModel = resideInAPackage("dev.dispatch.engine.model..");
        for (JavaClass type : classes.that(isInModel)) {
            Set<Class<?>> targets = reachable.computeIfAbsent(type.reflect().getNestHost(), any -> new HashSet<>());
            type.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(isInModel)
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

    @ArchTest
    static final ArchRule shardsArePlainJava = classes()
            .that()
            .resideInAnyPackage(
                    "dev.dispatch.engine.model.roster",
                    "dev.dispatch.engine.model.history",
                    "dev.dispatch.engine.model.mailbox",
                    "dev.dispatch.engine.model.value",
                    "dev.dispatch.engine.model.query",
                    "dev.dispatch.engine.model.memory",
                    "dev.dispatch.engine.model.storeless",
                    "dev.dispatch.engine.model")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "org.jspecify..",
                    "dev.dispatch.engine.model.roster",
                    "dev.dispatch.engine.model.history",
                    "dev.dispatch.engine.model.mailbox",
                    "dev.dispatch.engine.model.value",
                    "dev.dispatch.engine.model.query",
                    "dev.dispatch.engine.model.memory",
                    "dev.dispatch.engine.model.storeless",
                    "dev.dispatch.engine.model");

    @ArchTest
    static final ArchTests shared = ArchTests.in(ArchitectureRules.class);
}
