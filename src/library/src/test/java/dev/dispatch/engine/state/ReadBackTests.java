package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.copy;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.text.SimpleDateFormat;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.ext.javatime.deser.LocalDateTimeDeserializer;
import tools.jackson.databind.ext.javatime.ser.LocalDateTimeSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.util.StdConverter;

/** Which states are written, and which are refused because they would come back otherwise. */
@SuppressWarnings({"JavaUtilDate", "ArrayRecordComponent", "UnusedVariable", "NullAway", "NullOptional"
}) // states as applications have them
class ReadBackTests {
    private static final ZonedDateTime BERLIN =
            ZonedDateTime.parse("2027-03-27T09:00:00.123456789+01:00[Europe/Berlin]");

    record Item(int id) {}

    record Loose(Map<String, Object> values) {}

    record Meeting(ZonedDateTime at) {}

    sealed interface Unnamed {}

    record Plain(int id) implements Unnamed {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Named {}

    record Tagged(int id) implements Named {}

    @Test
    void zoneOutlastsTheChangeOfClocks() {
        assertThat(copy(new Meeting(BERLIN)).at().plusDays(1))
                .isEqualTo(BERLIN.plusDays(1))
                .hasToString(BERLIN.plusDays(1).toString());
    }

    @Test
    void storedOffsetOfTheMappersZoneStillMeansThatZone() {
        JsonMapper mapper = JsonMapper.builder()
                .defaultTimeZone(TimeZone.getTimeZone("Europe/Berlin"))
                .build();
        Meeting meeting = new Meeting(BERLIN);
        assertThat(codec(mapper, Meeting.class)
                        .read(mapper.writeValueAsBytes(meeting))
                        .state())
                .isEqualTo(meeting);
    }

    @Test
    void storedDateWithALiteralZIsStillLocalTime() {
        record Dated(Date at) {}
        JsonMapper mapper = JsonMapper.builder()
                .defaultDateFormat(new SimpleDateFormat("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT))
                .defaultTimeZone(TimeZone.getTimeZone("Europe/Berlin"))
                .build();
        Dated dated = new Dated(Date.from(BERLIN.toInstant()));
        byte[] stored = mapper.writeValueAsBytes(dated);
        assertThat(codec(mapper, Dated.class).read(stored).state()).isEqualTo(dated);
        assertThat(codec(mapper, Dated.class).write(dated)).isEqualTo(stored);
    }

    @Test
    void sealedInterfaceNeedsTypeInfo() {
        record Before(List<Unnamed> steps) {}
        record After(List<Named> steps) {}
        assertThat(copy(new Before(List.of())).steps()).isEmpty();
        assertRefused(
                new Before(List.of(new Plain(1))),
                "Cannot keep the state Before: it cannot be read back: steps[0]: Unnamed is abstract",
                "@JsonTypeInfo(use = Id.SIMPLE_NAME)");
        assertThat(copy(new After(List.of(new Tagged(1)))).steps()).containsExactly(new Tagged(1));
    }

    @Test
    void valueThatLosesItsTypeIsRefused() {
        assertRefused(
                new Loose(Map.of("a", new Item(1))),
                "values[a] would come back as a map of size 1 instead of Item[id=1] (Item)",
                "exact type");
        assertRefused(new Loose(Map.of("a", List.of(Instant.EPOCH))), "values[a][0]", "(String)", "(Instant)");
        assertRefused(new Loose(Map.of("a", Map.of(1, "x"))), "1 (String) instead of 1 (Integer)");
        assertRefused(new Loose(Map.of("a", Double.NaN)), "NaN (String)");
    }

    @Test
    void untypedNumbersKeepTheirAmounts() {
        Map<String, Object> exact = Map.of(
                "a",
                new BigDecimal("10.50"),
                "b",
                new BigDecimal("10.5"),
                "c",
                BigDecimal.TEN,
                "d",
                10.5,
                "e",
                1L << 40);
        assertThat(copy(new Loose(exact)).values()).isEqualTo(exact);
        assertThat(copy(new Loose(Map.of("a", 1L, "b", 0.1f))).values()).isEqualTo(Map.of("a", 1, "b", 0.1));

        record Amount(Number value, JsonNode tree, BigDecimal typed) {}
        BigDecimal amount = new BigDecimal("1.123456789012345678900");
        Amount state = new Amount(amount, JsonNodeFactory.instance.objectNode().put("a", amount), BigDecimal.TEN);
        assertThat(copy(state)).hasToString(state.toString());
        assertThat(text(codec(Amount.class).write(state))).endsWith("'typed':10}");
    }

    @Test
    void halfASurrogatePairIsKeptAsAValueAndRefusedAsAKey() {
        assertThat(copy(new Loose(Map.of("a", "\ud83d"))).values()).containsEntry("a", "\ud83d");
        assertRefused(new Loose(Map.of("\ud83d", "a")), "values: Broken surrogate pair");
    }

    @Test
    void defaultTypingStillWorks() {
        JsonMapper mapper = JsonMapper.builder()
                .activateDefaultTyping(BasicPolymorphicTypeValidator.builder()
                        .allowIfSubType("java.")
                        .allowIfSubType(Item.class)
                        .build())
                .build();
        Loose state = new Loose(new HashMap<>(Map.of("a", new Item(1), "b", BERLIN, "c", BigDecimal.TEN)));
        assertThat(copy(mapper, state)).isEqualTo(state);
    }

    static class Hidden {
        private int count;
    }

    @Test
    void classWithoutGettersIsRefused() {
        Hidden hidden = new Hidden();
        hidden.count = 3;
        assertRefused(
                hidden,
                "count would come back as 0 (Integer) instead of 3 (Integer). Annotate the field with @JsonProperty");
    }

    static final class Entity {
        public int id;

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        public String token;

        @Override
        public boolean equals(Object other) {
            return other instanceof Entity entity && id == entity.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    @Test
    void entityThatIsEqualByIdIsComparedByItsFields() {
        record Entities(Set<Entity> all) {}
        Entity entity = new Entity();
        assertThat(copy(new Entities(Set.of(entity))).all()).containsExactly(entity);
        entity.token = "t";
        assertRefused(new Entities(Set.of(entity)), "all[0].token would come back as null");
    }

    static class Cents extends StdConverter<BigDecimal, BigDecimal> {
        @Override
        public BigDecimal convert(BigDecimal amount) {
            return amount.setScale(2, RoundingMode.HALF_UP);
        }
    }

    @Test
    void serializerMayPadAnAmountButNotRoundIt() {
        record Price(@JsonSerialize(converter = Cents.class) BigDecimal amount) {}
        assertThat(copy(new Price(BigDecimal.ONE)).amount()).hasToString("1.00");
        assertRefused(new Price(new BigDecimal("1.005")), "amount would come back as 1.01");
    }

    @Test
    void formatMayCutATimeButNotChangeIt() {
        record Cut(
                @JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime local,

                @JsonFormat(pattern = "yyyy-MM-dd'T'HH:mm:ssXXX")
                ZonedDateTime zoned,

                @JsonFormat(pattern = "yyyy-MM-dd", timezone = "Asia/Kathmandu")
                Date day) {}
        Cut cut = new Cut(BERLIN.toLocalDateTime(), BERLIN, Date.from(BERLIN.toInstant()));
        assertThat(codec(Cut.class).write(cut)).isEqualTo(JsonMapper.shared().writeValueAsBytes(cut));

        record HalfDay(
                @JsonFormat(pattern = "yyyy-MM-dd hh:mm") Date at) {}
        assertRefused(new HalfDay(Date.from(Instant.parse("2027-01-01T15:07:00Z"))), "at would come back as");
    }

    @Test
    void serializersOfTheApplicationStay() {
        record Local(LocalDateTime at) {}
        DateTimeFormatter format = DateTimeFormatter.ofPattern("dd.MM.yyyy HH:mm", Locale.ROOT);
        JsonMapper mapper = JsonMapper.builder()
                .addModule(new SimpleModule()
                        .addSerializer(new LocalDateTimeSerializer(format))
                        .addDeserializer(LocalDateTime.class, new LocalDateTimeDeserializer(format)))
                .build();
        assertThat(text(codec(mapper, Local.class).write(new Local(BERLIN.toLocalDateTime()))))
                .isEqualTo("{'at':'27.03.2027 09:00'}");
    }

    static class FromMillis extends ValueDeserializer<Instant> {
        @Override
        public Instant deserialize(JsonParser json, DeserializationContext context) {
            return Instant.ofEpochMilli(json.getLongValue());
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static class Picky {
        private List<String> tags;

        public List<String> getTags() {
            return tags;
        }

        public void setTags(List<String> tags) {
            this.tags = List.copyOf(tags);
        }
    }

    @Test
    void classThatReadsOnlyTheApplicationsFormatGetsIt() {
        record Stamped(
                @JsonDeserialize(using = FromMillis.class) Instant at) {}
        JsonMapper mapper = JsonMapper.builder()
                .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
                .build();
        assertThat(copy(mapper, new Stamped(Instant.ofEpochMilli(5))).at()).isEqualTo(Instant.ofEpochMilli(5));
        assertThat(copy(new Picky()).getTags()).isNull();
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Purchase {}

    record Placed(String customer, Picky labels) implements Purchase {}

    @Test
    void subtypeKeepsItsFieldsInTheApplicationsFormat() {
        StateCodec<Purchase> codec = codec(Purchase.class);

        Purchase copy = codec.read(codec.write(new Placed("Ada", new Picky()))).state();

        assertThat(((Placed) copy).customer()).isEqualTo("Ada");
    }

    @JsonIgnoreProperties("byName")
    static class Excluding {
        public int kept = 1;

        @JsonIgnore
        public Supplier<String> lambda;

        public String byName;

        @JsonIgnoreProperties("id")
        public List<Item> items;

        private final Object lock = new Object();
        private transient String cache;
        private String byGetter;
        private List<String> lazy;

        @JsonIgnore
        public String getByGetter() {
            return byGetter;
        }

        public List<String> getLazy() {
            return lazy == null ? List.of("default") : lazy;
        }
    }

    @Test
    void fieldsThatAreExcludedOnPurposeMayBeLost() {
        Excluding state = new Excluding();
        state.kept = 2;
        state.lambda = () -> "a";
        state.byName = "a";
        state.cache = "a";
        state.byGetter = "a";
        state.items = List.of(new Item(1));
        assertThat(copy(state).kept).isEqualTo(2);

        record Job(int id, @JsonIgnore Runnable action) {}
        assertThat(copy(new Job(1, () -> {}))).isEqualTo(new Job(1, null));
    }

    record Hash(@JsonValue byte[] bytes) {}

    @Test
    void valuesWithoutEqualsAreComparedByContent() {
        record Mixed(
                int[] numbers,
                Item[] items,
                Set<Hash> hashes,
                AtomicLong count,
                Collection<Item> any,
                Optional<Item> none) {}
        Mixed state = new Mixed(
                new int[] {1},
                new Item[] {new Item(2)},
                Set.of(new Hash(new byte[] {1}), new Hash(new byte[] {2})),
                new AtomicLong(3),
                Set.of(new Item(4), new Item(5)),
                null);
        assertThat(copy(state).any()).containsExactlyInAnyOrderElementsOf(state.any());
    }

    @Test
    void orderOfAComparatorIsNotLostSilently() {
        record Ranking(SortedSet<Integer> scores) {}
        SortedSet<Integer> scores = new TreeSet<>(Comparator.reverseOrder());
        scores.addAll(List.of(1, 2));
        assertRefused(new Ranking(scores), "scores would come back as [1, 2] (TreeSet) instead of [2, 1]");
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Node {
        public Node next;

        @JsonManagedReference
        public List<Leaf> leaves = new ArrayList<>();

        @JsonAnyGetter
        @JsonAnySetter
        private final Map<String, Object> others = new HashMap<>();
    }

    static class Leaf {
        @JsonBackReference
        public Node owner;
    }

    @Test
    void cyclesAndAnySettersAreKept() {
        Node node = new Node();
        node.next = new Node();
        node.next.next = node;
        node.leaves.add(new Leaf());
        node.others.put("amount", new BigDecimal("1.5"));
        Node copy = copy(node);
        assertThat(copy.next.next).isSameAs(copy);
        assertThat(copy.others).isEqualTo(node.others);
    }

    record Broken(@Nullable String name) {
        public int getLength() {
            return name.length();
        }
    }

    @Test
    void getterThatThrowsIsNamed() {
        assertRefused(new Broken(null), "it cannot be written: length: ");
    }

    @Test
    void lambdaThatIsNotExcludedIsRefused() {
        record Job(Runnable action) {}
        assertRefused(new Job(() -> {}), "action: Runnable is abstract", "mark the field with @JsonIgnore");
    }

    @Test
    void unknownConstantIsNeverReadAsNull() {
        record Shift(DayOfWeek day) {}
        JsonMapper mapper = JsonMapper.builder()
                .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
                .build();
        assertThatIllegalStateException()
                .isThrownBy(() -> codec(mapper, Shift.class).read(json("{'day':'HOLIDAY'}")))
                .withMessageStartingWith("Cannot read the state as Shift: day: ");
    }

    @Test
    void followingStateIsReadBackToo() {
        StateCodec<Loose> codec = codec(Loose.class);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.write(new Loose(Map.of("a", new Item(1))), codec.read(json("{'x':1}"))));
    }

    private static void assertRefused(Object state, String... parts) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(state))
                .withMessageContainingAll(parts)
                .withMessageNotContaining("\n");
    }
}
