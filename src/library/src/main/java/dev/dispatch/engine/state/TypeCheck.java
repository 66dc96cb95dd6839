package dev.dispatch.engine.state;

import dev.dispatch.worker.Workers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/**
 * Warns at the start about types of states and messages that will fail later. {@link StateCodec} checks each value, so it
 * finds such a fault only in the turn that first sets the field, after the side effects of that turn.
 *
 * <p>The check never refuses a type, because the application may never store such a value. It logs each finding
 * once, also if kinds share a type. Thread-safe.
 */
public final class TypeCheck {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Set<String> logged = new HashSet<>();
    private final List<TypeInspector> unfinished = new ArrayList<>();

    /** Checks the types of a kind, and the types of their fields at any depth. */
    public synchronized void warnAboutDeclaredTypes(
            JsonMapper mapper, JavaType state, @Nullable MessageCodec messages) {
        TypeInspector inspector = new TypeInspector(mapper);
        inspector.visit(state);
        if (messages != null) {
            messages.types().forEach(inspector::visit);
        }
        logNewFindings(inspector);
        unfinished.add(inspector);
    }

    /** Checks the subtypes of the polymorphic types that {@link #warnAboutDeclaredTypes} has met. */
    public synchronized void warnAboutSubtypes() {
        for (TypeInspector inspector : unfinished) {
            inspector.visitSubtypes();
            logNewFindings(inspector);
        }
        unfinished.clear();
    }

    private void logNewFindings(TypeInspector inspector) {
        inspector.findings().stream().filter(logged::add).forEach(finding -> log.warn("{}", finding));
    }
}
