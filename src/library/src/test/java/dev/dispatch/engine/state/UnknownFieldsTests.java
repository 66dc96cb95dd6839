package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static dev.dispatch.engine.state.Codecs.turn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.dispatch.engine.state.StateCodec.Decoded;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.json.JsonMapper;

/** Which stored fields a turn carries over. */
class UnknownFieldsTests {
    record Site(@JsonAlias("polls") int checks) {}

    record Item(int id) {}

    record Wallet(BigDecimal balance) {
        public boolean isEmpty() {
            return balance.signum() == 0;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Payment {}

    record Card(@JsonAlias("sum") int amount) implements Payment {}

    record Cash(int amount) implements Payment {}

    record Order(Payment payment) {}

    @Test
    void renamedCounterCountsOn() {
        String state = "{'polls':3,'dropped':1}";
        for (int turn = 0; turn < 3; turn++) {
            state = turn(Site.class, state, site -> new Site(site.checks() + 1));
        }
        assertThat(state).isEqualTo("{'checks':6,'polls':6,'dropped':1}");
    }

    @Test
    void firstOfTwoNamesIsTheFreshOne() {
        record Sites(List<Site> all) {}
        assertThat(turn(Sites.class, "{'all':[{'checks':9,'polls':3},{'polls':3,'checks':8}]}", sites -> sites))
                .isEqualTo("{'all':[{'checks':9,'polls':9},{'checks':3,'polls':3}]}");
        assertThat(turn(Order.class, "{'payment':{'@type':'Card','amount':9,'sum':3}}", order -> order))
                .isEqualTo("{'payment':{'@type':'Card','amount':9,'sum':9}}");
    }

    @Test
    void renamedCounterCountsOnWhileBothVersionsTakeTurns() {
        record OldSite(int polls) {}
        String state = "{'checks':0}";
        for (int round = 0; round < 3; round++) {
            state = turn(Site.class, state, site -> new Site(site.checks() + 1));
            state = turn(OldSite.class, state, site -> new OldSite(site.polls() + 1));
        }
        assertThat(turn(Site.class, state, site -> site)).isEqualTo("{'checks':6,'polls':6}");
    }

    @Test
    void renamedFieldKeepsWhatIsUnknownInsideIt() {
        record Box(@JsonAlias("old") Task item) {}
        assertThat(turn(Box.class, "{'old':{'id':1,'tries':0,'x':2}}", box -> new Box(new Task(1, 5))))
                .isEqualTo("{'item':{'id':1,'tries':5,'x':2},'old':{'id':1,'tries':5,'x':2}}");
    }

    @Test
    void computedGetterIsFreshAndAmountsKeepTheirText() {
        for (String amount : List.of("10.50", "25000000.00", "1.123456789012345678")) {
            assertThat(turn(
                            Wallet.class,
                            "{'balance':0,'empty':true,'x':[-0.0,1.10]}",
                            any -> new Wallet(new BigDecimal(amount))))
                    .isEqualTo("{'balance':%s,'empty':false,'x':[-0.0,1.10]}", amount);
        }
    }

    @Test
    void ignoreUnknownLosesNothing() {
        @JsonIgnoreProperties(ignoreUnknown = true)
        record Lenient(
                @JsonIgnoreProperties(ignoreUnknown = true) Task item) {}
        assertThat(turn(Lenient.class, "{'item':{'id':1,'tries':0,'x':2},'y':3}", any -> new Lenient(new Task(1, 5))))
                .isEqualTo("{'item':{'id':1,'tries':5,'x':2},'y':3}");

        JsonMapper mapper = JsonMapper.builder()
                .withConfigOverride(
                        Item.class, item -> item.setIgnorals(JsonIgnoreProperties.Value.forIgnoreUnknown(true)))
                .build();
        StateCodec<Item> codec = codec(mapper, Item.class);
        Decoded<Item> before = codec.read(json("{'id':1,'x':2}"));
        assertThat(text(codec.write(new Item(5), before))).isEqualTo("{'id':5,'x':2}");
    }

    @Test
    void fieldThatIsIgnoredByNameIsDropped() {
        @JsonIgnoreProperties("gone")
        record Tidy(int id) {}
        assertThat(turn(Tidy.class, "{'id':1,'gone':2,'x':3}", tidy -> tidy)).isEqualTo("{'id':1,'x':3}");
    }

    static class Migrated {
        public int millis;

        @JsonSetter
        void setSeconds(int seconds) {
            millis = seconds * 1_000;
        }
    }

    @Test
    void fieldThatASetterConsumesIsNotUnknown() {
        assertThat(turn(Migrated.class, "{'seconds':2,'x':3}", state -> state)).isEqualTo("{'millis':2000,'x':3}");
    }

    @Test
    void entryThatATurnRemovesInPlaceStaysRemoved() {
        record Stock(HashMap<String, Item> items) {}
        assertThat(turn(Stock.class, "{'items':{'x':{'id':1},'b':{'id':2,'x':3}}}", stock -> {
                    stock.items().remove("x");
                    return stock;
                }))
                .isEqualTo("{'items':{'b':{'id':2,'x':3}}}");
    }

    @Test
    void listThatATurnChangesInPlaceKeepsTheFieldsOfItsElements() {
        record Queue(ArrayList<Item> items) {}
        assertThat(turn(Queue.class, "{'items':[{'id':1,'x':1},{'id':2,'x':2}]}", queue -> {
                    queue.items().remove(0);
                    return queue;
                }))
                .isEqualTo("{'items':[{'id':2,'x':2}]}");
    }

    @Test
    void elementsOfASetKeepTheirOwnFields() {
        record Bag(Set<Item> items) {}
        assertThat(turn(Bag.class, "{'items':[{'id':3,'x':3},{'id':1,'x':1},{'id':2,'x':2}]}", bag -> {
                    Set<Item> items = new HashSet<>(bag.items());
                    items.remove(new Item(1));
                    items.add(new Item(7));
                    return new Bag(items);
                }))
                .contains("{'id':3,'x':3}", "{'id':2,'x':2}", "{'id':7}");
    }

    record Task(int id, int tries) {}

    record Tasks(List<Task> all) {
        Tasks(Task... all) {
            this(List.of(all));
        }
    }

    private static final String TASKS =
            "{'all':[{'id':1,'tries':0,'x':1},{'id':2,'tries':1,'x':2},{'id':3,'tries':2,'x':3}]}";

    @Test
    void changedElementKeepsItsFieldsWhenTheListGrowsOrShrinks() {
        assertThat(turn(Tasks.class, TASKS, any -> new Tasks(new Task(2, 2))))
                .isEqualTo("{'all':[{'id':2,'tries':2,'x':2}]}");
        assertThat(turn(
                        Tasks.class,
                        TASKS,
                        any -> new Tasks(new Task(4, 0), new Task(1, 1), new Task(2, 1), new Task(3, 2))))
                .startsWith("{'all':[{'id':4,'tries':0},{'id':1,'tries':1,'x':1},{'id':2,'tries':1,'x':2},");
    }

    @Test
    void changedElementKeepsItsOwnFieldsWhenItMoves() {
        assertThat(turn(Tasks.class, TASKS, any -> new Tasks(new Task(2, 2), new Task(3, 2), new Task(4, 0))))
                .isEqualTo("{'all':[{'id':2,'tries':2,'x':2},{'id':3,'tries':2,'x':3},{'id':4,'tries':0}]}");
    }

    @Test
    void severalChangedElementsOfASetKeepTheirFields() {
        record Pool(Set<Task> all) {}
        assertThat(turn(Pool.class, TASKS, any -> new Pool(Set.of(new Task(1, 1), new Task(2, 2), new Task(3, 3)))))
                .contains("{'id':1,'tries':1,'x':1}", "{'id':2,'tries':2,'x':2}", "{'id':3,'tries':3,'x':3}");
    }

    @Test
    void elementWithAnotherIdInheritsNothing() {
        assertThat(turn(Tasks.class, TASKS, any -> new Tasks(new Task(1, 0), new Task(4, 1), new Task(3, 2))))
                .contains("{'id':4,'tries':1}");
    }

    @Test
    void idIsFoundInsideTheWrapperOfASubtype() {
        @JsonTypeName("Job")
        @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
        record Job(int id, int tries) {}
        assertThat(turn(Job[].class, "[{'Job':{'id':2,'tries':0,'x':1}}]", any -> new Job[] {new Job(2, 1)}))
                .isEqualTo("[{'Job':{'id':2,'tries':1,'x':1}}]");
    }

    @Test
    void unknownIdIsNotMistakenForANestedOne() {
        record Holder(Item item) {}
        String stored = "[{'item':{'id':2},'id':1},{'item':{'id':1},'id':2}]";
        assertThat(turn(Holder[].class, stored, lines -> lines)).isEqualTo(stored);
    }

    record Line(String product) {}

    private static final String LINES = "[{'product':'cheese','discount':50},{'product':'bread','discount':5}]";

    private static Line[] lines(String... products) {
        return Stream.of(products).map(Line::new).toArray(Line[]::new);
    }

    /** Returns the JSON that is stored if the field is dropped. */
    private static <S> String unplaced(String field, Class<S> type, String stored, S next) {
        UnplacedFieldsException failure =
                catchThrowableOfType(UnplacedFieldsException.class, () -> turn(type, stored, any -> next));
        assertThat(failure).isNotNull().returns("'" + field + "'", UnplacedFieldsException::fields);
        return text(failure.jsonWithoutFields());
    }

    @Test
    void televisionNeverGetsTheDiscountOfTheCheese() {
        assertThat(unplaced("discount", Line[].class, LINES, lines("television", "bread")))
                .isEqualTo("[{'product':'television'},{'product':'bread','discount':5}]");
    }

    @Test
    void elementsWithoutAnIdCanBeAddedOrRemovedOrReordered() {
        assertThat(turn(Line[].class, LINES, any -> lines("bread", "milk", "cheese")))
                .isEqualTo("[{'product':'bread','discount':5},{'product':'milk'},{'product':'cheese','discount':50}]");
        assertThat(turn(Line[].class, LINES, any -> lines("bread"))).isEqualTo("[{'product':'bread','discount':5}]");
    }

    @Test
    void elementWithoutUnknownFieldsCanChange() {
        assertThat(turn(Line[].class, "[{'product':'a'},{'product':'b','x':1}]", any -> lines("c", "b")))
                .isEqualTo("[{'product':'c'},{'product':'b','x':1}]");
    }

    @Test
    void removalOfOneOfTwoEqualElementsIsCertainOnlyIfTheirFieldsAreEqualToo() {
        assertThat(unplaced("x", Line[].class, "[{'product':'a','x':1},{'product':'a','x':2}]", lines("a")))
                .isEqualTo("[{'product':'a'}]");
        assertThat(turn(Line[].class, "[{'product':'a','x':1},{'product':'a','x':1}]", any -> lines("a")))
                .isEqualTo("[{'product':'a','x':1}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "0", "-1", "''", "'00000000-0000-0000-0000-000000000000'"})
    void placeholderIsNoId(String placeholder) {
        record Charge(Object id, int cents) {}
        String stored = "[{'id':%s,'cents':5,'x':1}]".formatted(placeholder);
        Object id = codec(Charge[].class).read(json(stored)).state()[0].id();
        assertThat(unplaced("x", Charge[].class, stored, new Charge[] {new Charge(7, 5), new Charge(id, 6)}))
                .doesNotContain("'x'");
    }

    @Test
    void fieldBelowAKeyThatIsSpelledDifferentlyIsNotDroppedSilently() {
        record Shelves(Map<Integer, Line> byNumber) {}
        unplaced(
                "x", Shelves.class, "{'byNumber':{'07':{'product':'a','x':1}}}", new Shelves(Map.of(7, new Line("a"))));
    }

    @Test
    void idThatTwoElementsHaveIsNoId() {
        unplaced("x", Tasks.class, TASKS, new Tasks(new Task(1, 5), new Task(1, 6)));
    }

    @Test
    void elementThatMovesToAnotherCollectionIsNotTakenForRemoved() {
        record Board(List<Item> open, List<Item> done) {}
        unplaced("x", Board.class, "{'open':[{'id':1,'x':1}],'done':[]}", new Board(List.of(), List.of(new Item(1))));
    }

    @Test
    void valueThatMovesToAnotherKeyIsNotTakenForRemoved() {
        record Shelf(Map<String, Line> lines) {}
        unplaced("x", Shelf.class, "{'lines':{'a':{'product':'a','x':1}}}", new Shelf(Map.of("b", new Line("a"))));
    }

    @Test
    void objectThatMovesToAnotherFieldLeavesNoFieldsToItsSuccessor() {
        record History(@Nullable Line current, @Nullable Line previous) {}
        History next = new History(null, new Line("a"));
        unplaced("x", History.class, "{'current':{'product':'a','x':1},'previous':null}", next);
        assertThat(unplaced(
                        "x", History.class, "{'current':{'product':'a','x':1},'previous':{'product':'b','x':2}}", next))
                .doesNotContain("'x'");
        assertThat(turn(History.class, "{'current':{'product':'a','x':1}}", any -> new History(null, null)))
                .isEqualTo("{'current':null,'previous':null}");
    }

    @Test
    void newStreetNeverGetsTheFlatOfTheOldOne() {
        record Address(String street) {}
        record Customer(Address home, Map<String, Address> others, int visits) {}
        String stored = "{'home':{'street':'a','flat':1},'others':{'work':{'street':'b','flat':2}},'visits':0,'x':3}";
        Address home = new Address("a");
        Map<String, Address> others = Map.of("work", new Address("b"));

        assertThat(unplaced("flat", Customer.class, stored, new Customer(new Address("c"), others, 0)))
                .isEqualTo("{'home':{'street':'c'},'others':{'work':{'street':'b','flat':2}},'visits':0,'x':3}");
        assertThat(turn(Customer.class, stored, any -> new Customer(home, Map.of("work", new Address("c")), 0)))
                .as("a key identifies its value, as an id does")
                .isEqualTo(stored.replace("'b'", "'c'"));
        assertThat(turn(Customer.class, stored, any -> new Customer(home, others, 1)))
                .isEqualTo(stored.replace("'visits':0", "'visits':1"));
    }

    @Test
    void objectsInsideAChangedOneKeepTheirFields() {
        record Cart(Line offer, List<Task> tasks) {}
        record Shop(Cart cart) {}
        String stored =
                "{'cart':{'offer':{'product':'a','x':1},'tasks':[{'id':1,'tries':0,'x':2},{'id':2,'tries':0,'x':3}]}}";

        assertThat(turn(Shop.class, stored, any -> new Shop(new Cart(new Line("a"), List.of(new Task(2, 1))))))
                .isEqualTo("{'cart':{'offer':{'product':'a','x':1},'tasks':[{'id':2,'tries':1,'x':3}]}}");
    }

    @Test
    void objectWhoseSetHasAnotherOrderIsUnchanged() {
        record Labels(LinkedHashSet<String> all) {}
        record Post(Labels labels) {}
        Post reordered = new Post(new Labels(new LinkedHashSet<>(List.of("b", "a"))));

        assertThat(turn(Post.class, "{'labels':{'all':['a','b'],'x':1}}", any -> reordered))
                .isEqualTo("{'labels':{'all':['b','a'],'x':1}}");
    }

    @Test
    void stateInsideTheWrapperOfASubtypeKeepsItsFields() {
        @JsonTypeName("Job")
        @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
        record Job(int tries) {}
        assertThat(turn(Job.class, "{'Job':{'tries':0,'x':1}}", any -> new Job(1)))
                .isEqualTo("{'Job':{'tries':1,'x':1}}");
    }

    @Test
    void objectWithAnotherIdInTheSameFieldInheritsNothing() {
        record Box(Item item) {}
        assertThat(unplaced("x", Box.class, "{'item':{'id':1,'x':2}}", new Box(new Item(5))))
                .isEqualTo("{'item':{'id':5}}");
    }

    record Route(List<Integer> stops, double length, boolean isNew) {}

    record Routes(List<Route> all) {
        Routes {
            all = all.stream()
                    .filter(route -> route.length() > 0)
                    .sorted(Comparator.comparing(route -> route.stops().get(0)))
                    .toList();
        }
    }

    @Test
    void elementsWithoutAnIdSurviveAConstructorAndAChangedFormat() {
        for (String dropped : List.of("", "{'stops':[1,2],'length':0,'x':3},")) {
            assertThat(turn(
                            Routes.class,
                            "{'all':[%s{'stops':[2,1],'length':5.0,'x':2},{'stops':[1,2],'length':5.0,'x':1},{'stops':[0],'length':5,'x':0}]}"
                                    .formatted(dropped),
                            routes -> routes))
                    .containsSubsequence("[0]", "'x':0", "[1,2]", "'x':1", "[2,1]", "'x':2");
        }
    }

    record Sorted(List<Item> items) {
        Sorted {
            items = items.stream().sorted(Comparator.comparingInt(Item::id)).toList();
        }
    }

    @Test
    void elementsThatAConstructorSortsKeepTheirOwnFields() {
        assertThat(turn(
                        Sorted.class,
                        "{'items':[{'id':2,'x':2},{'id':1,'x':1}]}",
                        sorted -> new Sorted(List.of(new Item(2)))))
                .isEqualTo("{'items':[{'id':2,'x':2}]}");
    }

    @Test
    void fieldsStayWithTheirSubtype() {
        String stored = "{'payment':{'x':2.50,'@type':'Card','amount':1}}";
        assertThat(turn(Order.class, stored, any -> new Order(new Card(1))))
                .isEqualTo("{'payment':{'@type':'Card','amount':1,'sum':1,'x':2.50}}");
        assertThat(unplaced("x", Order.class, stored, new Order(new Cash(5))))
                .isEqualTo("{'payment':{'@type':'Cash','amount':5}}");
    }

    @JsonDeserialize(builder = Built.Builder.class)
    record Built(int id) {
        @JsonPOJOBuilder(withPrefix = "")
        static class Builder {
            private int id;

            @JsonAlias("key")
            Builder id(int id) {
                this.id = id;
                return this;
            }

            Built build() {
                return new Built(id);
            }
        }
    }

    @Test
    void classWithABuilderKeepsUnknownFields() {
        assertThat(turn(Built.class, "{'id':1,'key':7,'x':2}", built -> new Built(built.id() + 1)))
                .isEqualTo("{'id':2,'x':2}");
    }

    @Test
    void unwrappedValueKeepsUnknownFields() {
        record Flat(String name, @JsonUnwrapped Item item) {}
        assertThat(turn(
                        Flat.class,
                        "{'name':'a','id':1,'x':2}",
                        flat -> new Flat("b", new Item(flat.item().id() + 1))))
                .isEqualTo("{'name':'b','id':2,'x':2}");
    }

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Point(int x) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    static class MutablePoint {
        public int x;
    }

    @ParameterizedTest
    @ValueSource(classes = {Point.class, MutablePoint.class})
    void objectInTheShapeOfAnArrayIsUnreadableWithASurplusValue(Class<?> type) {
        assertThat(codec(type).read(json("[1]")).state()).isNotNull();
        assertThatIllegalStateException().isThrownBy(() -> codec(type).read(json("[1,2]")));
    }

    @Test
    void entriesOfAnUntypedMapAreNotUnknown() {
        record Loose(Map<String, Object> values) {}
        assertThat(turn(Loose.class, "{'values':{'x':1,'b':{'x':2}},'x':3}", any -> new Loose(Map.of("b", Map.of()))))
                .isEqualTo("{'values':{'b':{}},'x':3}");
    }
}
