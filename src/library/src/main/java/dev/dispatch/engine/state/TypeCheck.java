package dev.dispatch.engine.state;

import dev.dispatch.engine.state.check.TypeInspector;
import dev.dispatch.worker.Workers;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/**
 * Warns at the start about types of states and messages that will fail later. {@link StateCodec} checks each value, so
 * it finds such a fault only in the turn that first sets the field, after the side effects of that turn.
 *
 * <p>The check never refuses a type, because the application may never store such a value. It logs each finding once,
 * also if kinds share a type. Thread-safe.
 *
 * <p>The check skips the subtypes of a polymorphic type. It would have to initialize their enums, which may need
 * something that the application sets later. A class whose initialization has failed once stays unusable.
 */
public final class TypeCheck {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Set<String> logged = new HashSet<>();

    /** Checks the types of a kind, and the declared types of their fields at any depth. */
    public synchronized void warnAbout(JsonMapper mapper, JavaType state, @Nullable MessageCodec messages) {
        if (!mapper.isEnabled(DeserializationFeature.EAGER_DESERIALIZER_FETCH)) {
            return; // the codecs have not initialized any enum yet
        }
        TypeInspector inspector = new TypeInspector(mapper);
        inspector.visit(state);
        if (messages != null) {
            messages.types().forEach(inspector::visit);
        }
        inspector.findings().stream().filter(logged::add).forEach(finding -> log.warn("{}", finding));
    }
}
