package dev.dispatch.functional.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.dispatch.engine.client.KindWorkers;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Workers;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@link CallerContextTests} leaves out no operation, and no row of the manual. */
class CallerTableTests {

    private static Stream<Method> operationsOf(Class<?> type) {
        return Stream.of(type.getMethods()).filter(method -> !Modifier.isStatic(method.getModifiers()));
    }

    @Test
    void eachOperationHasARow() {
        List<String> withoutRow = new ArrayList<>(operationsOf(Workers.class)
                .flatMap(method -> method.getReturnType() == OnCommit.class
                        ? operationsOf(OnCommit.class).map(change -> method.getName() + "." + change.getName())
                        : Stream.of(method.getName()))
                .toList());
        assertThat(withoutRow).contains("find", "afterTurn.pause");

        // A row stands for one overload
        CallerOperation.ALL.forEach(row -> withoutRow.remove(row.name().replaceFirst(" .*", "")));

        assertThat(withoutRow).isEmpty();
    }

    @Test
    void eachRowOfTheManualHasAPlace() {
        assertThat(CallerPlace.table())
                .map(List::getFirst)
                .hasSameElementsAs(
                        Stream.of(CallerPlace.values()).map(place -> place.row).toList());
    }

    /** Also the reads, whose verdict alone cannot show that. */
    @Test
    void eachOperationAsksTheRules() {
        JavaClasses classes = new ClassFileImporter().importClasses(KindWorkers.class);

        assertThat(operationsOf(Workers.class).filter(method -> method.getReturnType() != OnCommit.class))
                .map(method -> classes.get(KindWorkers.class).getMethod(method.getName(), method.getParameterTypes()))
                .isNotEmpty()
                .allMatch(CallerTableTests::asksRules);
    }

    private static boolean asksRules(JavaMethod method) {
        return method.getMethodCallsFromSelf().stream()
                .anyMatch(call -> call.getTargetOwner().getSimpleName().equals("CallerRules")
                        || (call.getTargetOwner().equals(method.getOwner())
                                && call.getName().equals(method.getName()))); // an overload
    }
}
