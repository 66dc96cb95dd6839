package dev.dispatch.testing;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** Provides those rows of a {@link DatabaseSource} that belong to the selected suites. */
final class DatabaseRows extends AnnotationBasedArgumentsProvider<DatabaseSource> {

    @Override
    protected Stream<Arguments> provideArguments(
            ParameterDeclarations parameters, ExtensionContext context, DatabaseSource source) {
        return selected(source, Suite.of(context.getRequiredTestClass(), context.getTags())).stream()
                .map(row -> Arguments.of(row.toArray()));
    }

    static List<List<String>> selected(DatabaseSource source, Suite suiteOfTest) {
        return Stream.of(source.value())
                .map(row -> Stream.of(row.split("\\|", -1)).map(String::strip).toList())
                .filter(row -> Suite.selected().contains(suiteOf(row.get(0)).atLeast(suiteOfTest)))
                .toList();
    }

    private static Suite suiteOf(String database) {
        return switch (database) {
            case "H2", "SQLITE" -> Suite.QUICK;
            case "POSTGRESQL", "MYSQL" -> Suite.SLOW;
            case "MARIADB" -> Suite.NIGHTLY;
            default -> throw new IllegalArgumentException("Unknown database " + database);
        };
    }
}
