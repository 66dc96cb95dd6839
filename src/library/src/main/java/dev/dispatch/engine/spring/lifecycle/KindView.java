package dev.dispatch.engine.spring.lifecycle;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view that maps the name of each running kind to one of its parts. The store and the heaps follow the
 * kinds of the {@link Engine} through such views, so they also see a kind that is added later. Thread-safe.
 */
final class KindView<V> extends AbstractMap<String, V> {
    private final Map<String, RunningKind> kinds;
    private final Function<RunningKind, V> part;

    KindView(Map<String, RunningKind> kinds, Function<RunningKind, V> part) {
        this.kinds = kinds;
        this.part = part;
    }

    @Override
    public @Nullable V get(Object name) {
        RunningKind kind = kinds.get(name);
        return kind == null ? null : part.apply(kind);
    }

    @Override
    public boolean containsKey(Object name) {
        return kinds.containsKey(name);
    }

    @Override
    public Set<String> keySet() {
        return Collections.unmodifiableSet(kinds.keySet());
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super V> action) {
        kinds.forEach((name, kind) -> action.accept(name, part.apply(kind)));
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
        Map<String, V> copy = new HashMap<>();
        forEach(copy::put);
        return copy.entrySet();
    }
}
