package dev.dispatch.engine.turn;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state or the message of an attempt, for advice that retries within that attempt; see
 * {@link TurnRollbackInterceptor}.
 */
final class TryArgument {
    private final Supplier<?> reader;
    private final List<Object> ofFailedTries = new ArrayList<>();
    private Object present;

    TryArgument(Object first, Supplier<?> reader) {
        this.present = first;
        this.reader = reader;
    }

    void onFailedTry() {
        ofFailedTries.add(present);
    }

    /** Reads the value again if a failed try has had this object, because that try may have modified it. */
    @Nullable
    Object forTry(@Nullable Object given) {
        if (ofFailedTries.stream().noneMatch(value -> value == given)) {
            return given;
        }
        present = reader.get();
        return present;
    }
}
