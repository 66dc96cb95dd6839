package dev.dispatch;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.OnlyIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import dev.dispatch.testing.TestConventions;
import org.springframework.boot.builder.SpringApplicationBuilder;

@AnalyzeClasses(packages = "dev.dispatch", importOptions = OnlyIncludeTests.class)
class TestConventionsTest {
    @ArchTest
    static final ArchTests conventions = ArchTests.in(TestConventions.class);

    @ArchTest
    static final ArchRule testsStartInstancesByTheExtension = noClasses()
            .that()
            .haveSimpleNameEndingWith("Tests")
            .should()
            .callConstructorWhere(target(owner(assignableTo(SpringApplicationBuilder.class))))
            .because("DispatchExtension gives each test free ports, and closes its instances");
}
