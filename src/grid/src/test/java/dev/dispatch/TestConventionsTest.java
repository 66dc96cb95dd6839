package dev.dispatch;

import com.tngtech.archunit.core.importer.ImportOption.OnlyIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import dev.dispatch.testing.TestConventions;

@AnalyzeClasses(packages = "dev.dispatch", importOptions = OnlyIncludeTests.class)
class TestConventionsTest {
    @ArchTest
    static final ArchTests conventions = ArchTests.in(TestConventions.class);
}
