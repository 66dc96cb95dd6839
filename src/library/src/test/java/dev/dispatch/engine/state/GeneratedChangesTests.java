package dev.dispatch.engine.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A version that lacks the field {@code owner} edits, adds, removes and reorders random elements. */
class GeneratedChangesTests {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int TURNS = Integer.getInteger("turns", 500);
    private static final List<String> STATUSES = List.of("NEW", "WAITING", "ACTIVE", "DONE", "FAILED");
    private static final JsonMapper MAPPER = JsonMapper.shared();

    enum Edit {
        /** One to three changes, additions, removals or moves. */
        FEW,
        /** Each element gets another amount and a random place, as in a ranking. */
        ALL,
        /** The first of several elements leaves. A new one with its status or assignee joins at the end. */
        QUEUE
    }

    record WithId(String status, int amount, int id) {}

    record WithSku(String status, int amount, String sku) {}

    record Numbered(int id, String text, int amount) {}

    record Anonymous(String status, int amount) {}

    /** The truth about an element. No two elements have the same amount, so the test can find each one in the JSON. */
    private record Element(int owner, String status, int amount) {
        Object as(String key) {
            return switch (key) {
                case "id" -> new WithId(status, amount, owner);
                case "sku" -> new WithSku(status, amount, "s" + owner);
                case "zero" -> new Numbered(owner, "a" + STATUSES.indexOf(status), amount);
                case "late" -> new Numbered(awaitsId() ? 0 : owner + 1, "t" + owner, amount);
                default -> new Anonymous(status, amount);
            };
        }

        /** Three of five elements get their id only with their second amount. */
        private boolean awaitsId() {
            return owner % 5 < 3 && amount == owner + 1;
        }
    }

    private final Random random = new Random(SEED);
    private int serial;

    static Stream<Arguments> cases() {
        return Stream.of("id", "sku", "zero", "late", "none")
                .flatMap(key -> Stream.<Class<?>>of(List.class, Set.class)
                        .flatMap(collection -> Stream.of(Edit.values()).map(edit -> arguments(key, collection, edit))));
    }

    /** A value has moved if another element has it, even a new one. */
    @ParameterizedTest
    @MethodSource("cases")
    void valueNeverMovesAndIsNeverLostSilently(String key, Class<?> collection, Edit edit) {
        JavaType type = MAPPER.getTypeFactory()
                .constructParametricType(collection, newElement().as(key).getClass());
        StateCodec<Object> older = new StateCodec<>(MAPPER, type);
        for (int turn = 0; turn < TURNS; turn++) {
            serial = key.equals("zero") ? 0 : serial + 1;
            List<Element> before = Stream.generate(this::newElement)
                    .limit(1 + random.nextInt(6))
                    .toList();
            List<Element> after = switch (edit) {
                case FEW -> changeFew(before);
                case ALL -> changeAll(before);
                case QUEUE -> advance(before);
            };
            List<Object> next = after.stream().map(element -> element.as(key)).toList();
            byte[] written;
            boolean isReported = false;
            try {
                written = older.write(
                        collection == Set.class ? new HashSet<>(next) : next, older.read(store(before, key)));
            } catch (UnplacedFieldsException e) {
                written = e.jsonWithoutFields();
                isReported = true;
            }
            Map<Integer, Integer> holders = holdersByOwner(written, after);
            String change = "%s to %s with seed %d".formatted(before, after, SEED);
            holders.forEach((owner, holder) -> assertThat(holder).as(change).isEqualTo(owner));
            boolean isLost = before.stream()
                    .map(Element::owner)
                    .anyMatch(owner ->
                            !holders.containsKey(owner) && after.stream().anyMatch(each -> each.owner() == owner));
            assertThat(isLost && !isReported).as("a silent loss in " + change).isFalse();
            assertThat(key.equals("id") && isReported)
                    .as("a needless wait in " + change)
                    .isFalse();
        }
    }

    private static byte[] store(List<Element> elements, String key) {
        return MAPPER.writeValueAsBytes(elements.stream()
                .map(element -> MAPPER.<ObjectNode>valueToTree(element.as(key)).put("owner", element.owner()))
                .toList());
    }

    private static Map<Integer, Integer> holdersByOwner(byte[] written, List<Element> elements) {
        Map<Integer, Integer> holders = new HashMap<>();
        for (JsonNode json : MAPPER.readTree(written)) {
            for (Element element : elements) {
                if (json.has("owner") && json.get("amount").asInt() == element.amount()) {
                    assertThat(holders.put(json.get("owner").asInt(), element.owner()))
                            .as("a copied value")
                            .isNull();
                }
            }
        }
        return holders;
    }

    private List<Element> advance(List<Element> before) {
        List<Element> elements = new ArrayList<>(before);
        if (elements.size() > 1) {
            Element first = elements.remove(0);
            elements.add(new Element(serial++, first.status(), serial++));
        }
        return elements;
    }

    private List<Element> changeAll(List<Element> before) {
        List<Element> elements = new ArrayList<>(before);
        elements.replaceAll(element -> new Element(element.owner(), element.status(), serial++));
        Collections.shuffle(elements, random);
        return elements;
    }

    private List<Element> changeFew(List<Element> before) {
        List<Element> elements = new ArrayList<>(before);
        for (int left = 1 + random.nextInt(3); left > 0 && !elements.isEmpty(); left--) {
            int index = random.nextInt(elements.size());
            Element element = elements.get(index);
            switch (random.nextInt(5)) {
                case 0 -> elements.set(index, new Element(element.owner(), status(), element.amount()));
                case 1 -> elements.set(index, new Element(element.owner(), element.status(), serial++));
                case 2 -> elements.add(random.nextInt(elements.size() + 1), newElement());
                case 3 -> elements.remove(index);
                default -> elements.add(random.nextInt(elements.size()), elements.remove(index));
            }
        }
        return elements;
    }

    private Element newElement() {
        return new Element(serial++, status(), serial++);
    }

    private String status() {
        return STATUSES.get(random.nextInt(STATUSES.size()));
    }
}
