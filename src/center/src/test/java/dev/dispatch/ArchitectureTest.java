package dev.dispatch;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import dev.dispatch.testing.ArchitectureRules;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The order of the packages, and which libraries each may use. */
@AnalyzeClasses(
        packages = "dev.dispatch.center",
        importOptions = {DoNotIncludeTests.class, ArchitectureRules.Written.class})
class ArchitectureTest {

    /** Our packages from the bottom up; each may depend on those above its line, except as {@link #HIDDEN} says. */
    private static final List<String> BOTTOM_UP = List.of(
            "center.settings",
            "center.cluster",
            "center.superhero",
            "center.superhero.registry",
            "center.store",
            "center.feed",
            "center.superhero.page.history",
            "center.web",
            "center.web.security",
            "center.web.api",
            "center.superhero.page",
            "center.superhero.page.live",
            "center.operations.workarounds",
            "center.operations");

    /** What packages further up may not depend on, with the only packages that may. */
    private static final Map<String, Set<String>> HIDDEN = Map.of(
            "center.store", Set.of(),
            "center.superhero.page.history",
                    Set.of("center.superhero.page", "center.superhero.page.live", "center.operations"),
            "center.web.api", Set.of(),
            "center.superhero.page.live", Set.of("center.operations"));

    @ArchTest
    static void dependenciesPointOneWay(JavaClasses classes) {
        ArchitectureRules.checkOrder(classes, BOTTOM_UP, HIDDEN);
    }

    /** A center is an application like any other, except for its hook and the settings that it shares. */
    @ArchTest
    static final ArchRule centerUsesOnlyTheApiAndTheHookOfTheLibrary = classes()
            .should()
            .onlyDependOnClassesThat(resideOutsideOfPackage("dev.dispatch..")
                    .or(resideInAnyPackage(
                            "dev.dispatch.center..",
                            "dev.dispatch.worker",
                            "dev.dispatch.hook",
                            "dev.dispatch.settings")));

    @ArchTest
    static final ArchTests shared = ArchTests.in(ArchitectureRules.class);
}
