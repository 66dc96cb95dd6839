package dev.dispatch.engine.model.roster;

import java.util.Map;
import java.util.function.ToLongFunction;

/** The numbers of a state by which workers can be sorted, by name. */
public record SortKeys<S extends Record>(Class<S> type, Map<String, ToLongFunction<S>> numbers) {
    /** 0 for a number that only newer versions know. */
    public long number(String name, Record state) {
        ToLongFunction<S> number = numbers.get(name);
        return number == null ? 0 : number.applyAsLong(type.cast(state));
    }
}
