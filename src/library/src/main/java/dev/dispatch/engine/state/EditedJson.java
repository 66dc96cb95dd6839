package dev.dispatch.engine.state;

import dev.dispatch.engine.state.exact.JsonTrees;
import dev.dispatch.engine.state.exact.ReadReport;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A state that a person has edited in the console. It finds mistakes that a mapper would silently accept: a mistyped
 * field or constant, a deleted field that gets a default, or a number that gets rounded.
 */
final class EditedJson {
    private static final JsonMapper STRICT = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private final JsonNode written;

    /** Throws an {@link IllegalArgumentException} if the JSON is invalid, empty or null. */
    EditedJson(byte[] json) {
        try {
            written = STRICT.readTree(json);
        } catch (JacksonException e) {
            String line =
                    e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
            throw new IllegalArgumentException(
                    "The state is not valid JSON%s: %s".formatted(line, e.getOriginalMessage()), e);
        }
        Assert.isTrue(!written.isMissingNode() && !written.isNull(), "The state must not be empty or null");
    }

    /**
     * Describes the first part of this JSON that the new state would lose; null if nothing is lost.
     *
     * @param before the former state. Its unknown fields belong to another version, and may stay
     * @param kept the new state as the codec writes it
     */
    @Nullable
    String findLoss(ReadReport report, byte[] before, byte[] kept) {
        JsonNode former;
        try {
            former = STRICT.readTree(before);
        } catch (JacksonException damaged) {
            former = STRICT.missingNode(); // the edit repairs it
        }
        for (String value : report.readAsDefaults()) {
            if (!JsonTrees.mentions(former, value)) {
                return "this version does not know the value %s".formatted(ReadReport.shorten(value));
            }
        }
        return findLoss("", written, STRICT.readTree(kept), List.of(former), report);
    }

    /** {@code former} has the values that this path had before: one for each element of the arrays on the way. */
    private static @Nullable String findLoss(
            String path, JsonNode given, JsonNode kept, List<JsonNode> former, ReadReport report) {
        if (report.isReadAsDefault(given, kept)) {
            return null; // the stored value stays
        }
        if (given.isNumber() && kept.isNumber() && given.decimalValue().compareTo(kept.decimalValue()) != 0) {
            return "%s would become %s".formatted(path.isEmpty() ? "it" : path, kept);
        }
        // Several keys of a map may be read as one default, and yet each keeps its value
        Set<String> mergedKeys = new HashSet<>();
        given.propertyNames().forEach(name -> mergedKeys.addAll(report.defaultsOf(name)));
        for (Map.Entry<String, JsonNode> field : given.properties()) {
            String name = field.getKey();
            String at = path.isEmpty() ? name : path + "." + name;
            List<JsonNode> values = former.stream()
                    .filter(each -> each.has(name))
                    .map(each -> each.get(name))
                    .toList();
            String loss = !kept.has(name) && report.isUnknown(name) && values.isEmpty()
                    ? "it has no field " + at
                    : findLoss(at, field.getValue(), kept.path(name), values, report);
            if (loss != null && !(mergedKeys.contains(name) && field.getValue().isNumber())) {
                return loss;
            }
        }
        String omission = given.isObject() ? findOmission(path, given, kept, former) : null;
        if (omission != null) {
            return omission;
        }
        List<JsonNode> elements =
                given.isArray() ? former.stream().flatMap(JsonNode::valueStream).toList() : List.of();
        for (int index = 0; given.isArray() && index < given.size(); index++) {
            JsonNode element = given.get(index);
            String at = path + "[" + index + "]";
            String loss = findLoss(at, element, kept.path(index), elements, report);
            // A set may come back in another order
            if (loss != null
                    && kept.valueStream()
                            .filter(other -> other.getNodeType() == element.getNodeType())
                            .allMatch(other -> findLoss(at, element, other, elements, report) != null)) {
                return loss;
            }
        }
        return null;
    }

    /** Finds a deleted field whose default would replace its value. To delete a field can only mean null. */
    private static @Nullable String findOmission(String path, JsonNode given, JsonNode kept, List<JsonNode> former) {
        return kept.properties().stream()
                .filter(field -> !given.has(field.getKey()) && !field.getValue().isNull())
                .filter(field -> former.stream()
                        .map(each -> each.get(field.getKey()))
                        .anyMatch(value -> value != null && !value.equals(field.getValue())))
                .map(field -> "%s is missing, and would become %s"
                        .formatted(path.isEmpty() ? field.getKey() : path + "." + field.getKey(), field.getValue()))
                .findFirst()
                .orElse(null);
    }
}
