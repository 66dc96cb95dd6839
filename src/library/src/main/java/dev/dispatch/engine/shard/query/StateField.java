package dev.dispatch.engine.shard.query;

/**
 * A field of the workers' states, by which a query filters or sorts. It travels with the query, so that a shard needs
 * to know nothing about the format of its states.
 */
public interface StateField {

    /** Selects the workers in whose state a field has a value. */
    record Match(StateField field, FieldValue value) {

        public boolean test(byte[] state) {
            return field.valueIn(state).compareTo(value) == 0;
        }
    }

    /** Must give the same value on each replica, and must not throw. */
    FieldValue valueIn(byte[] state);
}
