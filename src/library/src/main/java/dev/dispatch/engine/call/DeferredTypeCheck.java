package dev.dispatch.engine.call;

import dev.dispatch.engine.state.MessageCodec;
import dev.dispatch.engine.state.TypeCheck;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the {@link TypeCheck} of all kinds after all singletons exist. The check initializes enums, whose
 * constructors may need a bean. If that fails once, the enum stays unusable.
 */
final class DeferredTypeCheck implements SmartInitializingSingleton {
    private final TypeCheck check = new TypeCheck();
    private final List<Runnable> pending = new CopyOnWriteArrayList<>();

    void add(JsonMapper mapper, JavaType state, @Nullable MessageCodec messages) {
        pending.add(() -> check.warnAbout(mapper, state, messages));
    }

    @Override
    public void afterSingletonsInstantiated() {
        pending.forEach(Runnable::run);
    }
}
