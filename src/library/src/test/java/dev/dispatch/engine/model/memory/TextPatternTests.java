package dev.dispatch.engine.model.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextPatternTests {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"to":"Ada"} | {"TO":"ada"} | true
            1112         | 112          | true
            "Müller 🦸"  | müller 🦸    | true
            "Özil"       | özil         | false
            {}           | []           | false
            "Ada"        | A.a          | false
            12           | 123          | false
            """)
    void stateMatchesLiterallyExceptForTheCaseOfAscii(String json, String text, boolean matches) {
        assertThat(new TextPattern(text).occursIn(json.getBytes(UTF_8))).isEqualTo(matches);
    }

    @Test
    void longTextMustMatchToItsEnd() {
        for (int length = 62; length < 67; length++) {
            TextPattern text = new TextPattern("a".repeat(length) + "b");

            assertThat(text.occursIn(("a".repeat(99) + "B").getBytes(UTF_8))).isTrue();
            assertThat(text.occursIn("a".repeat(99).getBytes(UTF_8))).isFalse();
        }
    }
}
