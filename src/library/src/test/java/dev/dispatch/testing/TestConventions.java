package dev.dispatch.testing;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Conventions that the tests of all modules keep. */
public final class TestConventions {
    @ArchTest
    static final ArchRule noTestSleeps = noClasses()
            .should()
            .callMethod(Thread.class, "sleep", long.class)
            .orShould()
            .callMethod(TimeUnit.class, "sleep", long.class);

    @ArchTest
    static final ArchRule noTestIsDisabled =
            noClasses().should().dependOnClassesThat().haveFullyQualifiedName("org.junit.jupiter.api.Disabled");

    /** {@code bin/test} leaves these tests out. Tests that share the center of {@code CenterTest} may be quick. */
    @ArchTest
    static final ArchRule testsThatStartAMemberAreNotQuick = classes()
            .that()
            .haveSimpleNameEndingWith("Tests")
            .and(dependOnAnyOf(
                    "TestCluster",
                    "SpringBootTest",
                    "HazelcastInstanceFactory",
                    "TestHazelcastFactory",
                    "DeviceApplication"))
            .should()
            .beMetaAnnotatedWith(Slow.class)
            .orShould()
            .beMetaAnnotatedWith(Nightly.class);

    /**
     * The class chooses its rows without knowing the suites of its methods, so a slow or nightly method would miss some
     * rows.
     */
    @ArchTest
    static final ArchRule methodsOfAClassWithDatabasesHaveNoSuite = noMethods()
            .that()
            .areDeclaredInClassesThat()
            .areAnnotatedWith(DatabaseSource.class)
            .should()
            .beMetaAnnotatedWith(Slow.class)
            .orShould()
            .beMetaAnnotatedWith(Nightly.class);

    private static DescribedPredicate<JavaClass> dependOnAnyOf(String... types) {
        return describe(
                "depend on any of " + List.of(types),
                type -> type.getDirectDependenciesFromSelf().stream()
                        .anyMatch(each ->
                                List.of(types).contains(each.getTargetClass().getSimpleName())));
    }

    /** JUnit 4 is on the classpath for Hazelcast only; nothing would run such a test. */
    @ArchTest
    static final ArchRule noTestUsesJUnit4 =
            noClasses().should().dependOnClassesThat().resideInAPackage("org.junit");
}
