package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static dev.dispatch.engine.state.Codecs.turn;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Workers;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.json.JsonMapper;

/** Which stored fields a turn carries over. */
class UnknownFieldsTests {
    @RegisterExtension
    static final LoggedWarnings WARNINGS = new LoggedWarnings(Workers.class);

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
        record Box(@JsonAlias("old") Item item) {}
        assertThat(turn(Box.class, "{'old':{'id':1,'x':2}}", box -> new Box(new Item(5))))
                .isEqualTo("{'item':{'id':5,'x':2},'old':{'id':5,'x':2}}");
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
                @JsonIgnoreProperties(ignoreUnknown = true) Item item) {}
        assertThat(turn(Lenient.class, "{'item':{'id':1,'x':2},'y':3}", any -> new Lenient(new Item(5))))
                .isEqualTo("{'item':{'id':5,'x':2},'y':3}");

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
    void elementWithoutAnIdIsKnownByItsSkuAndNeverByACount() {
        record Line(int count, String unit, String sku) {}
        record Cart(List<Line> all) {}
        assertThat(turn(
                        Cart.class,
                        "{'all':[{'count':1,'unit':'kg','sku':'a','x':1},{'count':2,'unit':'kg','sku':'b','x':2}]}",
                        any -> new Cart(List.of(new Line(2, "g", "a"), new Line(3, "l", "b"), new Line(1, "kg", "c")))))
                .contains("'sku':'a','x':1}", "'sku':'b','x':2}", "'sku':'c'}");
    }

    @Test
    void numberIsAKeyIfItsNameEndsWithId() {
        record Refund(long cents, long orderId) {}
        record Refunds(List<Refund> all) {}
        assertThat(turn(
                        Refunds.class,
                        "{'all':[{'cents':5,'orderId':1,'x':1}]}",
                        any -> new Refunds(List.of(new Refund(5, 2), new Refund(6, 1)))))
                .isEqualTo("{'all':[{'cents':5,'orderId':2},{'cents':6,'orderId':1,'x':1}]}");
    }

    @Test
    void textThatPassesToAnotherElementDoesNotTakeTheFieldsAlong() {
        record Shift(String day, int number) {}
        record Plan(List<Shift> all) {}
        assertThat(turn(
                        Plan.class,
                        "{'all':[{'day':'Mon','number':1,'x':1},{'day':'Tue','number':2,'x':2}]}",
                        any -> new Plan(List.of(new Shift("Tue", 1), new Shift("Wed", 2)))))
                .isEqualTo("{'all':[{'day':'Tue','number':1,'x':1},{'day':'Wed','number':2,'x':2}]}");
    }

    record Step(String status, int reminders) {}

    record Steps(List<Step> all) {}

    private static final String STEPS =
            "{'all':[{'status':'ACTIVE','reminders':2,'approver':'ada'},{'status':'WAITING','reminders':0,'approver':'bob'}]}";

    @Test
    void stepsKeepTheirApproversWhenTheStatusPassesOn() {
        assertThat(turn(Steps.class, STEPS, any -> new Steps(List.of(new Step("DONE", 0), new Step("ACTIVE", 0)))))
                .contains("'DONE','reminders':0,'approver':'ada'", "'ACTIVE','reminders':0,'approver':'bob'");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void doubtfulElementLosesItsFieldsWithOneWarning(CapturedOutput output) {
        StateCodec<Steps> codec = codec(Steps.class);
        Decoded<Steps> before = codec.read(json(STEPS));
        assertThat(text(codec.write(new Steps(List.of(new Step("WAITING", 0))), before)))
                .contains("bob");
        assertThat(output).as("after a plain removal").doesNotContain("an element in Steps");
        for (int turn = 0; turn < 2; turn++) {
            assertThat(text(codec.write(new Steps(List.of(new Step("DONE", 0))), before)))
                    .doesNotContain("approver");
        }
        assertThat(output).containsOnlyOnce("loses 'approver'").contains("a unique field 'id'");
    }

    @Test
    void elementWithAnotherIdInheritsNothing() {
        assertThat(turn(Tasks.class, TASKS, any -> new Tasks(new Task(1, 0), new Task(4, 1), new Task(3, 2))))
                .contains("{'id':4,'tries':1}");

        @JsonTypeName("Line")
        @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
        record Line(@Nullable Integer id) {}
        assertThat(turn(Line[].class, "[{'Line':{'id':2,'x':1}},{'Line':{'id':null,'x':2}}]", any ->
                        new Line[] {new Line(3), new Line(4)}))
                .as("but an element may get its id late")
                .isEqualTo("[{'Line':{'id':3}},{'Line':{'id':4,'x':2}}]");
    }

    @Test
    void changedElementsThatSwapPlacesAreKnownByTheirNames() {
        record Player(String name, int score) {}
        assertThat(turn(Player[].class, "[{'name':'Ada','score':2,'x':1},{'name':'Bob','score':1,'x':2}]", any ->
                        new Player[] {new Player("Bob", 4), new Player("Ada", 3)}))
                .containsSubsequence("Bob", "'x':2", "Ada", "'x':1");
    }

    @Test
    void elementsThatSwapAReferenceKeepTheirFields() {
        record Shift(String day, int nurseId) {}
        assertThat(turn(Shift[].class, "[{'day':'Mon','nurseId':7,'x':1},{'day':'Tue','nurseId':8,'x':2}]", any ->
                        new Shift[] {new Shift("Mon", 8), new Shift("Tue", 7)}))
                .containsSubsequence("Mon", "'x':1", "Tue", "'x':2");
    }

    @Test
    void changedElementThatMovesToTheEndIsKnownByItsText() {
        record Page(String path, int tries) {}
        assertThat(turn(Page[].class, "[{'path':'a','tries':0,'x':1},{'path':'b','tries':0,'x':2}]", any ->
                        new Page[] {new Page("b", 0), new Page("a", 1)}))
                .containsSubsequence("'b'", "'x':2", "'a'", "'x':1");
    }

    @Test
    void numberedElementsThatSwapAReferenceKeepTheirFields() {
        record Seat(int number, int guestId) {}
        assertThat(turn(Seat[].class, "[{'number':1,'guestId':7,'x':1},{'number':2,'guestId':8,'x':2}]", any ->
                        new Seat[] {new Seat(1, 8), new Seat(2, 7)}))
                .contains("'guestId':8,'x':1", "'guestId':7,'x':2");
    }

    @Test
    void renumberedElementsAreKnownByTheirKey() {
        record Track(int songId, int position) {}
        assertThat(turn(Track[].class, "[{'songId':7,'position':1,'x':1},{'songId':8,'position':2,'x':2}]", any ->
                        new Track[] {new Track(8, 1), new Track(7, 2)}))
                .contains("'position':1,'x':2", "'position':2,'x':1");
    }

    @Test
    void newFirstElementInheritsNothingByItsStatus() {
        record Purchase(int orderId, String status) {}
        assertThat(turn(Purchase[].class, "[{'orderId':1,'status':'NEW','x':1}]", any ->
                        new Purchase[] {new Purchase(2, "NEW"), new Purchase(1, "PAID")}))
                .contains("'NEW'}", "'PAID','x':1}");
    }

    @Test
    void titleOrEmailIsAKey() {
        record Chore(String title, String status) {}
        assertThat(turn(
                        Chore[].class,
                        "[{'title':'a','status':'ACTIVE','x':1},{'title':'b','status':'WAITING','x':2}]",
                        any -> new Chore[] {new Chore("b", "ACTIVE")}))
                .contains("'x':2");

        record Player(String email, int score) {}
        assertThat(turn(Player[].class, "[{'email':'a','score':2,'x':1},{'email':'b','score':1,'x':2}]", any ->
                        new Player[] {new Player("b", 4), new Player("a", 3)}))
                .containsSubsequence("'b'", "'x':2", "'a'", "'x':1");
    }

    @Test
    void unknownIdIsNotMistakenForANestedOne() {
        record Line(Item item) {}
        String stored = "[{'item':{'id':2},'id':1},{'item':{'id':1},'id':2}]";
        assertThat(turn(Line[].class, stored, lines -> lines)).isEqualTo(stored);
    }

    @Test
    void stepsWithNothingButAStatusKeepTheirApprovers() {
        record Bare(String status) {}
        assertThat(turn(
                        Bare[].class,
                        "[{'status':'ACTIVE','approver':'ada'},{'status':'WAITING','approver':'bob'}]",
                        any -> new Bare[] {new Bare("DONE"), new Bare("ACTIVE")}))
                .isEqualTo("[{'status':'DONE','approver':'ada'},{'status':'ACTIVE','approver':'bob'}]");
    }

    @Test
    void firstOfTwoTextsThatDisagreeIsTheKey() {
        record Duty(String day, String place) {}
        assertThat(turn(Duty[].class, "[{'day':'Mon','place':'a','x':1},{'day':'Tue','place':'b','x':2}]", any ->
                        new Duty[] {new Duty("Mon", "b")}))
                .contains("'x':1");
    }

    @Test
    void statusesThatDisagreeRecognizeNothing() {
        record Parcel(String status, String paymentStatus) {}
        assertThat(turn(
                        Parcel[].class,
                        "[{'status':'a','paymentStatus':'c','x':1},{'status':'b','paymentStatus':'d','x':2}]",
                        any -> new Parcel[] {new Parcel("a", "d")}))
                .doesNotContain("'x'");
    }

    record Score(String code, int score) {}

    @Test
    void textWithAnyNameIsAKey() {
        assertThat(turn(Score[].class, "[{'code':'a','score':10,'x':1},{'code':'b','score':9,'x':2}]", any ->
                        new Score[] {new Score("b", 12), new Score("a", 11)}))
                .contains("12,'x':2", "11,'x':1");
    }

    @Test
    void textIsNoKeyIfTheOtherValuesStayBehind() {
        assertThat(turn(Score[].class, "[{'code':'a','score':2,'x':1},{'code':'b','score':0,'x':2}]", any ->
                        new Score[] {new Score("c", 0), new Score("a", 0)}))
                .containsSubsequence("'c'", "'x':1", "'a'", "'x':2");
    }

    @Test
    void statusIsKnownByItsValuesOrByItsName() {
        assertThat(turn(Score[].class, "[{'code':'ACTIVE','score':1,'x':1},{'code':'WAITING','score':2,'x':2}]", any ->
                        new Score[] {new Score("DONE", 3), new Score("ACTIVE", 4)}))
                .contains("3,'x':1", "4,'x':2");
        assertThat(turn(Step[].class, "[{'status':'b','reminders':1,'x':1},{'status':'a','reminders':2,'x':2}]", any ->
                        new Step[] {new Step("c", 3), new Step("b", 4)}))
                .contains("3,'x':1", "4,'x':2");
    }

    @Test
    void textThatKeepsTheMostValuesIsTheKey() {
        record Ticket(String assignee, String code, int hours, int teamId) {}
        assertThat(turn(
                        Ticket[].class,
                        "[{'assignee':'ada','code':'a','hours':1,'teamId':7,'x':1},{'assignee':'bob','code':'b','hours':2,'teamId':8,'x':2}]",
                        any -> new Ticket[] {new Ticket("ada", "b", 2, 9)}))
                .contains("'x':2");
        assertThat(turn(
                        Ticket[].class,
                        "[{'code':'a','hours':1,'teamId':7,'x':1},{'code':'b','hours':2,'teamId':8,'x':2}]",
                        any -> new Ticket[] {new Ticket("ada", "b", 2, 7)}))
                .contains("'x':2");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void newJobInheritsNothingByItsOwner(CapturedOutput output) {
        record Job(String owner, String jobId) {}
        String stored = "[{'owner':'Ada','jobId':'j1','approval':1},{'owner':'Bob','jobId':'j2','approval':2}]";
        assertThat(turn(Job[].class, stored, any -> new Job[] {new Job("Bob", "j2"), new Job("Ada", "j3")}))
                .isEqualTo("[{'owner':'Bob','jobId':'j2','approval':2},{'owner':'Ada','jobId':'j3'}]");
        assertThat(output).as("the owner could be the key too").containsOnlyOnce("loses 'approval'");
        assertThat(turn(Job[].class, stored, any -> new Job[] {new Job("Bob", "j1"), new Job("Ada", "j3")}))
                .as("if the owner and the key disagree on each element")
                .doesNotContain("approval");
    }

    @Test
    void onlyChangeOfASetKeepsItsFieldsWhenAReferenceChanges() {
        record Ticket(String code, int teamId) {}
        record Board(LinkedHashSet<Ticket> all) {}
        assertThat(turn(
                        Board.class,
                        "{'all':[{'code':'a','teamId':7,'x':1},{'code':'b','teamId':8,'x':2}]}",
                        any -> new Board(new LinkedHashSet<>(List.of(new Ticket("b", 8), new Ticket("a", 9))))))
                .contains("8,'x':2", "9,'x':1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "0", "-1", "''", "'00000000-0000-0000-0000-000000000000'"})
    void elementKeepsItsFieldsWhenItGetsItsIdLate(String placeholder) {
        record Charge(Object id, String status, int cents) {}
        assertThat(turn(Charge[].class, "[{'id':%s,'status':'NEW','cents':5,'x':1}]".formatted(placeholder), any ->
                        new Charge[] {new Charge(7, "SENT", 5)}))
                .contains("'x':1");

        record Line(Object id, String code, int count) {}
        assertThat(turn(
                        Line[].class,
                        "[{'id':%1$s,'code':'a','count':1,'x':1},{'id':%1$s,'code':'b','count':2,'x':2}]"
                                .formatted(placeholder),
                        any -> new Line[] {new Line(7, "b", 3), new Line(8, "a", 4)}))
                .contains("3,'x':2", "4,'x':1");
    }

    @Test
    void zeroCanBeARealId() {
        String stored = "[{'id':0,'tries':0,'x':1}]";
        assertThat(turn(Task[].class, stored, any -> new Task[] {new Task(1, 0), new Task(0, 1)}))
                .isEqualTo("[{'id':1,'tries':0},{'id':0,'tries':1,'x':1}]");
        assertThat(turn(Task[].class, stored, any -> new Task[] {new Task(1, 5)}))
                .doesNotContain("'x'");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void newElementInAnotherPlaceInheritsNothingFromIdZero(CapturedOutput output) {
        record Job(int id, String owner) {}
        String stored = "[{'id':0,'owner':'Ada','approval':1},{'id':1,'owner':'Bob','approval':2}]";
        assertThat(turn(Job[].class, stored, any -> new Job[] {new Job(1, "Bob"), new Job(2, "Ada")}))
                .isEqualTo("[{'id':1,'owner':'Bob','approval':2},{'id':2,'owner':'Ada'}]");
        assertThat(output).as("the id could be late too").containsOnlyOnce("loses 'approval'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "-1", "''", "'00000000-0000-0000-0000-000000000000'"})
    void elementCanMoveWhileItGetsItsIdIfThePlaceholderIsNotZero(String placeholder) {
        record Line(Object id, String code) {}
        assertThat(turn(
                        Line[].class,
                        "[{'id':%s,'code':'a','x':1},{'id':1,'code':'b','x':2}]".formatted(placeholder),
                        any -> new Line[] {new Line(1, "b"), new Line(2, "a")}))
                .contains("'b','x':2", "'a','x':1");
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
            items = items.stream().sorted(Comparator.comparing(Item::id)).toList();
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
        assertThat(turn(Order.class, stored, any -> new Order(new Card(5))))
                .isEqualTo("{'payment':{'@type':'Card','amount':5,'sum':5,'x':2.50}}");
        assertThat(turn(Order.class, stored, any -> new Order(new Cash(5))))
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

    @Test
    void entriesOfAnUntypedMapAreNotUnknown() {
        record Loose(Map<String, Object> values) {}
        assertThat(turn(Loose.class, "{'values':{'x':1,'b':{'x':2}},'x':3}", any -> new Loose(Map.of("b", Map.of()))))
                .isEqualTo("{'values':{'b':{}},'x':3}");
    }
}
