package dev.dispatch.engine.state;

import java.util.Set;
import java.util.stream.Collectors;

/** A new state has no certain place for fields that only another version of the application knows. */
public final class UnplacedFieldsException extends RuntimeException {
    private final String fields;
    private final byte[] json;

    UnplacedFieldsException(Set<String> fields, byte[] json) {
        this.fields = fields.stream().map(field -> "'" + field + "'").collect(Collectors.joining(", "));
        this.json = json;
    }

    /** The quoted names of the fields. */
    public String fields() {
        return fields;
    }

    /** The new state with all other unknown fields. */
    public byte[] jsonWithoutFields() {
        return json;
    }

    @Override
    public String getMessage() {
        return "The new state has no certain place for %s, which only another version of the application knows"
                .formatted(fields);
    }
}
