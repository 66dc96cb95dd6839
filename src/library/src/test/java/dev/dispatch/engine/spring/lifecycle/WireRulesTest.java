package dev.dispatch.engine.spring.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;

import com.hazelcast.map.EntryProcessor;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import dev.dispatch.testing.ArchitectureRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds what travels between instances, but is missing in the {@link WireFormat}. */
@AnalyzeClasses(
        packages = "dev.dispatch",
        importOptions = {DoNotIncludeTests.class, ArchitectureRules.Written.class})
class WireRulesTest {
    @ArchTest
    static void eachCommandHasACompactType(JavaClasses classes) {
        WireFormat wire = new WireFormat();

        assertThat(classes.stream().filter(type -> type.isAssignableTo(EntryProcessor.class) && !type.isInterface()))
                .isNotEmpty()
                .filteredOn(command -> !wire.isRegistered(command.reflect()))
                .as("the commands that no member can receive, because they have no Compact type")
                .isEmpty();
    }

    @ArchTest
    static void eachEnumWhoseOrdinalIsUsedIsListed(JavaClasses classes) {
        Stream<Class<?>> used = classes.stream()
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> call.getTargetOwner().isEnum()
                        && (isCall(call, "ordinal", "ordinal") || isCall(call, "values", "AnswerCodec")))
                .map(call -> call.getTargetOwner().reflect());

        assertThat(used.distinct())
                .as("the enums for WireFormat.ORDINALS")
                .hasSameElementsAs(WireFormat.ORDINALS.keySet());
    }

    /** The compiler also calls these methods for each switch, so only a word in the source can tell. */
    private static boolean isCall(JavaAccess<?> call, String method, String word) {
        JavaClass origin = call.getOriginOwner();
        String file = origin.getPackageName().replace('.', '/') + "/"
                + origin.getSourceCodeLocation().getSourceFileName();
        return call.getName().equals(method)
                && !origin.getModifiers().contains(JavaModifier.SYNTHETIC)
                && Stream.of(Path.of("src/library/src/main/java", file))
                        .filter(Files::exists)
                        .anyMatch(source -> linesOf(source, UTF_8)
                                .get(call.getLineNumber() - 1)
                                .contains(word));
    }
}
