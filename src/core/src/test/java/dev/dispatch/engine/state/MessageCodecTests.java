package dev.dispatch.engine.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.math.BigDecimal;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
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

    @Test
    void fieldCanBeAddedOrDeclaredAsRemoved() {
        assertThat(EVENTS.read("Note", "{}".getBytes(UTF_8))).isInstanceOf(Note.class);
        assertThat(EVENTS.read("Cancel", "{\"reason\":1}".getBytes(UTF_8))).isEqualTo(new Close());
    }
}
