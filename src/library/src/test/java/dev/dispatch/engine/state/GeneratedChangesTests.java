package dev.dispatch.engine.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A version that lacks the field {@code owner} edits, adds, removes and reorders random elements. */
class GeneratedChangesTests {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int TURNS = Integer.getInteger("turns", 500);
    private static final List<String> STATUSES = List.of("NEW", "WAITING", "ACTIVE", "DONE", "FAILED");
    private static final JsonMapper MAPPER = JsonMapper.shared();

    /** Each mapper gives the field {@code subject} another name, which {@code ElementSuccessors} does not list. */
    private static final List<JsonMapper> MAPPERS = Pattern.compile("\\s")
            .splitAsStream("""
                    code slug isbn iban path host symbol label login handle ticker currency
                    reference barcode plate topic tag estate statement locale fileName order_no artikel codigo""")
            .map(GeneratedChangesTests::renamingSubjectTo)
            .toList();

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

    record WithText(String subject, String status, int amount) {}

    record WithTextLast(int amount, String progress, String subject) {}

    record WithJobId(String assignee, String jobId, int amount) {}

    record WithTeamId(String code, int teamId, int amount) {}

    record Numbered(int id, String text, int amount) {}

    record Anonymous(String status, int amount) {}

    /** The truth about an element. No two elements have the same amount, so the test can find each one in the JSON. */
    private record Element(int owner, String status, int amount) {
        Object as(String key) {
            return switch (key) {
                case "id" -> new WithId(status, amount, owner);
                case "sku" -> new WithSku(status, amount, "s" + owner);
                case "text" -> new WithText("t" + owner, status, amount);
                case "last" -> new WithTextLast(amount, status, "t" + owner);
                case "job" -> new WithJobId("a" + STATUSES.indexOf(status), "j" + owner, amount);
                case "team" -> new WithTeamId("t" + owner, STATUSES.indexOf(status), amount);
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
    private final Random names = new Random(SEED);
    private int serial;

    /** The limits are percentages of the stored values. A value has moved if another element has it, even a new one. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            id,   java.util.List, FEW, 0, 0
            id,   java.util.Set,  FEW, 0, 0
            sku,  java.util.List, FEW, 2, 0
            sku,  java.util.Set,  FEW, 3, 0
            text, java.util.List, FEW, 2, 1
            text, java.util.Set,  FEW, 3, 1
            none, java.util.List, FEW, 2, 9
            none, java.util.Set,  FEW, 3, 10
            last, java.util.List, FEW, 2, 1
            text, java.util.List, ALL, 0, 0
            last, java.util.List, ALL, 0, 0
            job,  java.util.List, QUEUE, 0, 0
            zero, java.util.List, QUEUE, 0, 0
            job,  java.util.List, FEW, 2, 0
            job,  java.util.Set,  FEW, 3, 0
            zero, java.util.List, FEW, 1, 0
            zero, java.util.Set,  FEW, 1, 0
            team, java.util.List, FEW, 2, 1
            team, java.util.Set,  FEW, 3, 1
            team, java.util.List, ALL, 0, 0
            late, java.util.List, FEW, 2, 1
            late, java.util.Set,  FEW, 2, 1
            late, java.util.List, ALL, 0, 4
            late, java.util.Set,  ALL, 0, 0
            """)
    void valuesFollowTheirElements(String key, Class<?> collection, Edit edit, double maxMoved, double maxLost) {
        JavaType type = MAPPER.getTypeFactory()
                .constructParametricType(collection, newElement().as(key).getClass());
        Map<JsonMapper, StateCodec<Object>> codecs = new HashMap<>();
        int values = 0;
        int moved = 0;
        int lost = 0;
        for (int turn = 0; turn < TURNS; turn++) {
            JsonMapper mapper =
                    key.equals("text") || key.equals("last") ? MAPPERS.get(names.nextInt(MAPPERS.size())) : MAPPER;
            StateCodec<Object> older = codecs.computeIfAbsent(mapper, any -> new StateCodec<>(mapper, type));
            if (key.equals("zero")) {
                serial = 0;
            }
            List<Element> before = Stream.generate(this::newElement)
                    .limit(1 + random.nextInt(6))
                    .toList();
            List<Element> after = switch (edit) {
                case FEW -> changeFew(before);
                case ALL -> changeAll(before);
                case QUEUE -> advance(before);
            };
            List<Object> next = after.stream().map(element -> element.as(key)).toList();
            byte[] written = older.write(
                    collection == Set.class ? new HashSet<>(next) : next, older.read(store(mapper, before, key)));
            Map<Integer, Integer> holders = holdersByOwner(written, after);
            for (Element element : before) {
                Integer holder = holders.get(element.owner());
                values++;
                moved += holder != null && holder != element.owner() ? 1 : 0;
                lost += holder == null && after.stream().anyMatch(each -> each.owner() == element.owner()) ? 1 : 0;
            }
        }
        System.out.printf(
                "%s, key %s, edit %s: %.2f %% of %d values moved, %.2f %% lost%n",
                collection.getSimpleName(), key, edit, 100.0 * moved / values, values, 100.0 * lost / values);
        assertThat(100.0 * moved / values).as("moved with seed %d", SEED).isLessThanOrEqualTo(maxMoved);
        assertThat(100.0 * lost / values).as("lost with seed %d", SEED).isLessThanOrEqualTo(maxLost);
    }

    private static JsonMapper renamingSubjectTo(String key) {
        return JsonMapper.builder()
                .propertyNamingStrategy(new PropertyNamingStrategies.NamingBase() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public String translate(String name) {
                        return name.equals("subject") ? key : name;
                    }
                })
                .build();
    }

    private static byte[] store(JsonMapper mapper, List<Element> elements, String key) {
        return MAPPER.writeValueAsBytes(elements.stream()
                .map(element -> mapper.<ObjectNode>valueToTree(element.as(key)).put("owner", element.owner()))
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
