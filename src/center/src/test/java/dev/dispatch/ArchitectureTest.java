package dev.dispatch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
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
            "center.superhero",
            "center.superhero.roster",
            "center.cluster",
            "center.superhero.registry",
            "center.store",
            "center.superhero.patrol",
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
            "center.superhero.patrol", Set.of("center.operations"),
            "center.superhero.page.history",
                    Set.of("center.superhero.page", "center.superhero.page.live", "center.operations"),
            "center.web.api", Set.of(),
            "center.superhero.page.live", Set.of("center.operations"));

    @ArchTest
    static void dependenciesPointOneWay(JavaClasses classes) {
        ArchitectureRules.checkOrder(classes, BOTTOM_UP, HIDDEN);
    }

    @ArchTest
    static final ArchTests shared = ArchTests.in(ArchitectureRules.class);
}
