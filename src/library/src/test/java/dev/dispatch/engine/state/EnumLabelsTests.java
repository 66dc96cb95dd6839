package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static dev.dispatch.engine.state.Codecs.turn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

class EnumLabelsTests {
    private static final JsonMapper BY_NAME = JsonMapper.builder()
            .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
            .build();
    private static final JsonMapper LENIENT = JsonMapper.builder()
            .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
            .build();

    enum Stage {
        @JsonEnumDefaultValue
        @JsonProperty("Not paid yet")
        OPEN("Not paid yet"),
        PAID("Thank you"),
        @JsonProperty("On its way")
        SENT("Reworded after it was pinned"),
        @JsonAlias("Sent back")
        RETURNED("Reworded too early");

        private final String label;

        Stage(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    record Order(Stage stage, Map<Stage, List<Stage>> steps) {}

    enum Confusing {
        LEFT("RIGHT"),
        RIGHT("Twin"),
        UP("twin"),
        DOWN("0"),
        @JsonAlias("DOWN")
        BACK("Back");

        private final String label;

        Confusing(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    record Moves(Map<Confusing, Integer> counts) {}

    enum Plain {
        @JsonProperty("on")
        ON
    }

    @Test
    void nameIsReadLikeTheLabel() {
        assertThat(codec(Order.class)
                        .read(json("{'stage':'PAID','steps':{'OPEN':['SENT']}}"))
                        .state())
                .isEqualTo(new Order(Stage.PAID, Map.of(Stage.OPEN, List.of(Stage.SENT))));
    }

    @Test
    void labelIsReadAfterTheMapperHasSwitchedToNames() {
        StateCodec<Order> codec = codec(BY_NAME, Order.class);
        Order order = codec.read(json("{'stage':'Thank you','steps':{'Not paid yet':['PAID']}}"))
                .state();

        assertThat(text(codec.write(order))).isEqualTo("{'stage':'PAID','steps':{'Not paid yet':['PAID']}}");
    }

    @Test
    void messageIsReadByItsName() {
        assertThat(MessageCodec.of(JsonMapper.shared(), Stage.class).read("Stage", json("'PAID'")))
                .isEqualTo(Stage.PAID);
    }

    @Test
    void nameIsNotTakenForAnUnknownConstant() {
        StateCodec<Order> codec = codec(LENIENT, Order.class);
        var stored = codec.read(json("{'stage':'PAID','steps':{'Not paid yet':['LOST']}}"));

        assertThat(stored.state()).isEqualTo(new Order(Stage.PAID, Map.of(Stage.OPEN, List.of(Stage.OPEN))));
        assertThat(text(codec.write(new Order(Stage.OPEN, stored.state().steps()), stored)))
                .isEqualTo("{'stage':'Not paid yet','steps':{'Not paid yet':['LOST']}}");
    }

    @Test
    void oldLabelIsRefusedWithARemedyThatWorks() {
        for (String stored : List.of("{'stage':'Paid in full'}", "{'steps':{'Paid in full':[]}}")) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> codec(Order.class).read(json(stored)))
                    .withMessageContainingAll("Paid in full", "its name or label has changed", "@JsonAlias");
        }
        assertThat(codec(Stage.class).read(json("'Sent back'")).state()).isEqualTo(Stage.RETURNED);
        assertThat(codec(Stage.class).read(json("'On its way'")).state()).isEqualTo(Stage.SENT);
    }

    @Test
    void textOfTwoConstantsKeepsTheMeaningThatTheMapperGivesIt() {
        assertThat(codec(Confusing.class).read(json("'RIGHT'")).state()).isEqualTo(Confusing.LEFT);
        assertThat(codec(Confusing.class).read(json("'DOWN'")).state()).isEqualTo(Confusing.BACK);
        assertThat(codec(BY_NAME, Confusing.class).read(json("'RIGHT'")).state())
                .isEqualTo(Confusing.RIGHT);
        assertThatIllegalStateException()
                .isThrownBy(() -> codec(BY_NAME, Confusing.class).read(json("'Twin'")));
    }

    @Test
    void labelOfDigitsDoesNotHideAnOrdinal() {
        JsonMapper byOrdinal = BY_NAME.rebuild()
                .enable(EnumFeature.WRITE_ENUM_KEYS_USING_INDEX, EnumFeature.READ_ENUM_KEYS_USING_INDEX)
                .build();

        assertThat(codec(byOrdinal, Moves.class)
                        .read(json("{'counts':{'0':1}}"))
                        .state())
                .isEqualTo(new Moves(Map.of(Confusing.LEFT, 1)));
    }

    enum Translated {
        @JsonProperty("open")
        OPEN;

        @Override
        public String toString() {
            throw new IllegalStateException("The translations are not loaded yet");
        }

        @JsonCreator
        static Translated of(String text) {
            return valueOf(text.toUpperCase(Locale.ROOT));
        }
    }

    @Test
    void enumWithItsOwnCreatorNeedsNoLabel() {
        StateCodec<Translated> codec = codec(Translated.class);

        assertThat(text(codec.write(Translated.OPEN))).isEqualTo("'open'");
        assertThatIllegalStateException()
                .isThrownBy(() -> codec.read(json("'closed'")))
                .withMessageEndingWith("Let the @JsonCreator of Translated accept the stored text");
    }

    enum Pinned {
        @JsonProperty("paid")
        PAID,
        @JsonEnumDefaultValue
        @JsonProperty("unknown")
        UNKNOWN;

        @Override
        public String toString() {
            throw new LinkageError("The class with the translations cannot be initialized yet");
        }
    }

    record Payments(Pinned last, Map<Pinned, Integer> counts) {}

    @Test
    void pinnedConstantIsNotAskedForItsLabel() {
        assertThat(turn(Payments.class, "{'last':'PAID','counts':{'paid':1}}", payments -> payments))
                .isEqualTo("{'last':'paid','counts':{'paid':1}}");
        assertThatIllegalStateException()
                .isThrownBy(() -> codec(Pinned.class).read(json("'lost'")))
                .withMessageContaining("@JsonAlias");
    }

    /** Jackson does not write that label, so the text can belong to a constant of another version. */
    @Test
    void labelOfAPinnedConstantIsKeptAsAnUnknownConstant() {
        String json = "{'stage':'Reworded after it was pinned','steps':{}}";
        StateCodec<Order> codec = codec(LENIENT, Order.class);
        var stored = codec.read(json(json));

        assertThat(stored.state().stage()).isEqualTo(Stage.OPEN);
        assertThat(text(codec.write(stored.state(), stored))).isEqualTo(json);
    }

    enum Coded {
        PAID,
        @JsonEnumDefaultValue
        UNKNOWN;

        @JsonValue
        String code() {
            return name().substring(0, 1);
        }

        @Override
        public String toString() {
            return "Label " + code();
        }
    }

    enum Parsed {
        OPEN;

        @JsonCreator
        static Parsed of(String text) {
            return valueOf(text);
        }

        @Override
        public String toString() {
            throw new LinkageError("The class with the translations cannot be initialized yet");
        }
    }

    @Test
    void enumWithJsonValueOrCreatorGetsNoAliases() {
        assertThat(codec(LENIENT, Coded.class).read(json("'PAID'")).state()).isEqualTo(Coded.UNKNOWN);
        assertThat(codec(LENIENT, Coded.class).read(json("'Label P'")).state()).isEqualTo(Coded.UNKNOWN);
        assertThat(codec(BY_NAME, Parsed.class).read(json("'OPEN'")).state().name())
                .isEqualTo("OPEN");
    }

    @Test
    void enumWithoutLabelsGetsNoFurtherTexts() {
        assertThatIllegalStateException()
                .isThrownBy(() -> codec(Plain.class).read(json("'ON'")))
                .withMessageContaining("If the constant was removed");
    }
}
