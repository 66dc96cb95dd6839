package dev.dispatch.engine.model.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WorkerNameTests {

    @Test
    void nameIsTrimmedAndNormalized() {
        assertThat(new WorkerName("  Zoe\u0308 \t").value()).isEqualTo("Zo\u00eb");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Wonder\u00a0Woman", "\u00a0Wonder \u202f Woman\u2007", "Wonder\u3000Woman", "Wonder  Woman"})
    void everyKindOfBlankIsASpace(String name) {
        assertThat(new WorkerName(name).value()).isEqualTo("Wonder Woman");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "B",
                "Ms. <b>Marvel</b>",
                "\u05d2\u05d9\u05d1\u05d5\u05e8",
                "\ud83e\uddb8 X",
                "a/b;c%2F",
                "O'Neil \"Q\"",
                "\ud83e\uddb8\u200d\u2642\ufe0f",
                "\ud83d\udc68\u200d\ud83d\udc69\u200d\ud83d\udc67",
                "\u2764\ufe0f\u200d\ud83d\udd25",
                "\u0645\u06cc\u200c\u062e\u0648\u0627\u0647\u0645"
            })
    void unusualCharactersAreAllowed(String name) {
        assertThat(new WorkerName(name).value()).isEqualTo(name);
    }

    @Test
    void nameHasAtMost255CodePoints() {
        assertThat(new WorkerName("\ud83e\uddb8".repeat(255)).value()).hasSize(510);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new WorkerName("x".repeat(256)))
                .withMessageContaining("256");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "   ", "\u2003", "\u00a0"})
    void blankNameIsRejected(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new WorkerName(name))
                .withMessageContaining("at least one");
    }

    @ParameterizedTest
    @CsvSource({
        "'\u200db', U+200D",
        "'a\u200c', U+200C",
        "'a\u200d b', U+200D",
        "'a \u200cb', U+200C",
        "'a\u200d\u200db', U+200D",
        "'a\u0000b', U+0000",
        "'a\u200eb', U+200E",
        "'a\u2028b', U+2028",
        "'a\nb', U+000A",
        "'a\u007fb', U+007F"
    })
    void invisibleCharacterIsRejectedWithItsCodePoint(String name, String number) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new WorkerName(name))
                .withMessageContaining(number);
    }

    @Test
    void unpairedSurrogateIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new WorkerName("a" + '\ud83e'))
                .withMessageContaining("U+D83E");
    }
}
