package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.Assert;
import tools.jackson.core.JsonParser;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;

class MessageCodecTests {
    sealed interface Event {}

    sealed interface Money extends Event {}

    record Payment(BigDecimal amount, Instant at) implements Money, Event {
        public boolean isRefund() {
            return amount.signum() < 0;
        }
    }

    @JsonTypeName("Cancel")
    @JsonIgnoreProperties("reason")
    record Close() implements Event {}

    record Note(Object text) implements Event {}

    enum Switch implements Event {
        ON,
        OFF {}
    }

    private static final MessageCodec EVENTS = MessageCodec.of(JsonMapper.shared(), Event.class);

    private static void assertRoundTrip(MessageCodec codec, Object message, String type) {
        assertThat(codec.typeOf(message)).isEqualTo(type);
        assertThat(codec.read(type, codec.write(message))).isEqualTo(message);
    }

    @Test
    void eachClassOfASealedHierarchyComesBackUnderItsSimpleName() {
        assertRoundTrip(EVENTS, new Payment(new BigDecimal("1.50"), Instant.ofEpochSecond(1, 1)), "Payment");
        assertRoundTrip(EVENTS, new Close(), "Cancel");
        assertRoundTrip(EVENTS, Switch.ON, "Switch");
        assertRoundTrip(EVENTS, Switch.OFF, "Switch");
    }

    sealed interface Change<T> {}

    record Add<T>(T value) implements Change<T> {}

    @Test
    void genericMessageGetsItsTypeArguments() {
        assertRoundTrip(
                MessageCodec.of(JsonMapper.shared(), new TypeReference<Change<Instant>>() {}.getType()),
                new Add<>(Instant.EPOCH),
                "Add");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Ping.class, name = "ping"))
    interface Annotated {}

    record Ping(int number) implements Annotated {}

    @Test
    void hierarchyWithJacksonAnnotationsNeedNotBeSealed() {
        assertRoundTrip(MessageCodec.of(JsonMapper.shared(), Annotated.class), new Ping(1), "Ping");
    }

    sealed interface Twins {
        record First() implements Twins {}

        @JsonTypeName("First")
        record Second() implements Twins {}
    }

    @Test
    void openHierarchyAndEqualNamesAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MessageCodec.of(JsonMapper.shared(), Runnable.class))
                .withMessageContaining("Runnable is not sealed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MessageCodec.of(JsonMapper.shared(), Twins.class))
                .withMessageContaining("are both named First");
    }

    @Test
    void foreignAndInexactMessagesAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EVENTS.write(new Ping(1)))
                .withMessageEndingWith("Ping; it receives Cancel, Note, Payment, Switch");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EVENTS.write(new Note(Instant.EPOCH)))
                .withMessageStartingWith("Cannot keep the message Note");
    }

    @Test
    void messageOfAnotherVersionIsNeverReadInPart() {
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        EVENTS.read("Payment", "{\"amount\":1,\"refund\":false,\"unit\":\"JPY\"}".getBytes(UTF_8)))
                .withMessageContaining("the field 'unit' of Payment");
        assertThatIllegalStateException()
                .isThrownBy(() -> EVENTS.read("Switch", "\"DIMMED\"".getBytes(UTF_8)))
                .withMessageStartingWith("Cannot read the message as Switch");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "type")
    record Batch(List<Payment> payments) {
        public String getType() {
            return "Batch";
        }

        @JsonProperty
        public int size() {
            return payments.size();
        }
    }

    @Test
    void onlyStatesStoreWhatAGetterComputes() {
        MessageCodec codec = MessageCodec.of(JsonMapper.shared(), Batch.class);
        Batch batch = new Batch(List.of(new Payment(BigDecimal.ONE, Instant.EPOCH)));
        assertThat(text(codec.write(batch)))
                .isEqualTo("{'payments':[{'amount':1,'at':'1970-01-01T00:00:00Z'}],'type':'Batch'}");

        byte[] withGetters = Codecs.codec(Batch.class).write(batch);
        assertThat(text(withGetters)).contains("'refund':false", "'size':1");
        assertThat(codec.read("Batch", withGetters)).as("a released message").isEqualTo(batch);
    }

    record Price(long cents) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Price of(Map<String, Long> fields) {
            return new Price(100 * fields.getOrDefault("euros", 0L));
        }

        public long getEuros() {
            return cents / 100;
        }
    }

    @Test
    void computedFieldStaysIfTheMessageIsReadFromIt() {
        assertRoundTrip(MessageCodec.of(JsonMapper.shared(), Price.class), new Price(300), "Price");
    }

    @JsonDeserialize(builder = Extend.Builder.class)
    static class Extend {
        @JsonIgnore
        final Duration period;

        Extend(int days) {
            period = Duration.ofDays(days);
        }

        public long getDays() {
            return period.toDays();
        }

        static class Builder {
            private int days;

            Builder withDays(int days) {
                this.days = days;
                return this;
            }

            Extend build() {
                return new Extend(days);
            }
        }
    }

    static class Snooze {
        final transient @Nullable Duration period;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Snooze(Map<String, Integer> fields) {
            period = fields.containsKey("days") ? Duration.ofDays(fields.get("days")) : null;
        }

        public long getDays() {
            return Objects.requireNonNull(period).toDays();
        }
    }

    private static <M> M sent(Class<M> type, M message) {
        MessageCodec codec = MessageCodec.of(JsonMapper.shared(), type);
        return type.cast(codec.read(codec.typeOf(message), codec.write(message)));
    }

    @Test
    void getterOverAnExcludedFieldStaysIfTheMessageIsReadFromIt() {
        assertThat(sent(Extend.class, new Extend(30)).period).hasDays(30);

        record Nested(Set<Extend> all) {}
        assertThat(sent(Nested.class, new Nested(Set.of(new Extend(0), new Extend(30))))
                        .all())
                .extracting(Extend::getDays)
                .containsExactlyInAnyOrder(0L, 30L);

        assertThat(sent(Snooze.class, new Snooze(Map.of("days", 30))).period).hasDays(30);
    }

    /** Loses its days without the getter, and gets other cents with it. */
    static class Rental {
        public final int cents;
        final transient int length;

        Rental(int cents, int days) {
            this.cents = cents;
            this.length = days;
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Rental(Map<String, Integer> fields) {
            this(fields.getOrDefault("cents", 0) * fields.getOrDefault("days", 1), fields.getOrDefault("days", 1));
        }

        public int getDays() {
            return length;
        }
    }

    @Test
    void messageThatChangesBothWithAndWithoutItsGettersIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> sent(Rental.class, new Rental(100, 30)))
                .withMessageContainingAll("Cannot keep the message Rental", "cents would come back as");
    }

    record Share(int parts, @JsonIgnore int total) {
        public int getEach() {
            return total / parts;
        }

        public UUID getNonce() {
            return UUID.randomUUID();
        }
    }

    @Test
    void getterThatNothingReadsIsOmittedEvenIfItVariesOrThrows() {
        MessageCodec codec = MessageCodec.of(JsonMapper.shared(), Share.class);
        assertThat(text(codec.write(new Share(2, 8)))).isEqualTo("{'parts':2}");
        assertThat(text(codec.write(new Share(0, 8)))).isEqualTo("{'parts':0}");
    }

    enum Room {
        SINGLE;

        @JsonCreator
        static Room of(String name) {
            return valueOf(name);
        }
    }

    @JsonIgnoreProperties("removed")
    record Booking(
            long nights,
            Room room,
            @JsonIgnoreProperties("author") List<Note> notes,
            Booking next) {
        Booking {
            if (nights < 1) {
                throw new IllegalStateException("No nights");
            }
        }

        public boolean isLong() {
            return nights > 7;
        }
    }

    private static final MessageCodec BOOKINGS = MessageCodec.of(JsonMapper.shared(), Booking.class);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'nights':0}",
                "{'nights':1,'next':{}}",
                "{'long':false,'removed':1}",
                "{'notes':[{'author':1}]}"
            })
    void constructorThatThrowsIsNoSignOfAnotherVersion(String stored) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BOOKINGS.read("Booking", json(stored)))
                .withMessageEndingWith("has refused the stored message Booking")
                .havingCause()
                .withMessage("No nights");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'nights':0.5}",
                "{'days':2}",
                "{'Nights':2}",
                "{'nights':1,'room':'SUITE'}",
                "{'next':{},'pets':1}"
            })
    void messageOfAnotherVersionWaitsEvenIfAConstructorThrows(String stored) {
        assertThatIllegalStateException().isThrownBy(() -> BOOKINGS.read("Booking", json(stored)));
    }

    static class RoomDeserializer extends ValueDeserializer<Room> {
        @Override
        public Room deserialize(JsonParser json, DeserializationContext context) {
            return Room.of(json.getString());
        }
    }

    static class Stay {
        public void setNights(long nights) {
            Assert.isTrue(nights >= 0, "No nights");
            Assert.state(nights > 0, "No nights");
        }

        @JsonDeserialize(using = RoomDeserializer.class)
        public void setRoom(Room room) {}
    }

    @Test
    void setterThatThrowsCountsLikeAConstructor() {
        MessageCodec stays = MessageCodec.of(JsonMapper.shared(), Stay.class);
        for (String refused : List.of("{'nights':0}", "{'nights':-1}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> stays.read("Stay", json(refused)))
                    .havingCause()
                    .withMessage("No nights");
        }
        for (String foreign :
                List.of("{'nights':0.5}", "{'nights':'x'}", "{'nights':0,'pets':1}", "{'room':'SUITE'}")) {
            assertThatIllegalStateException().isThrownBy(() -> stays.read("Stay", json(foreign)));
        }
    }

    @Test
    void fieldCanBeAddedOrDeclaredAsRemoved() {
        assertThat(EVENTS.read("Note", "{}".getBytes(UTF_8))).isInstanceOf(Note.class);
        assertThat(EVENTS.read("Cancel", "{\"reason\":1}".getBytes(UTF_8))).isEqualTo(new Close());
    }
}
