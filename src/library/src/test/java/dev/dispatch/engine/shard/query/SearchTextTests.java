package dev.dispatch.engine.shard.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

class SearchTextTests {
    private static final int[] ALPHABET =
            "aAbiIıİkK\u212AsSſσςΣöÖß7 /\\\"\n\u0001u🦸𐐀𐐨".codePoints().toArray();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"to":"Ada"}         | {"TO":"ada"}      | true
            1112                 | 112               | true
            "Müller 🦸"          | müller 🦸         | true
            "Özdemir"            | özdemir           | true
            {"user":"CORP\\\\ada"} | CORP\\ada         | true
            {"user":"CORP\\\\ada"} | "user":"CORP\\ada" | true
            {"user":"CORP\\\\ada"} | CORP\\\\ada       | true
            "27\\" matt"         | 27" matt          | true
            "27\\" matt"         | 27\\" matt        | true
            "a\\/b"              | a/b               | true
            "a\\uD800"           | b                 | false
            "C:\\x\\u1\\          | c:\\x\\u1\\        | true
            {}                   | []                | false
            "Ada"                | A.a               | false
            12                   | 123               | false
            """)
    void stateMatchesAsTheApplicationHasItOrAsJsonShowsIt(String json, String text, boolean matches) {
        assertThat(SearchText.of(text).jsonMatcher().test(json.getBytes(UTF_8))).isEqualTo(matches);
    }

    @Test
    void longTextMustMatchToItsEnd() {
        for (int length = 62; length < 67; length++) {
            Predicate<String> text = SearchText.of("ä".repeat(length) + "ö").nameMatcher();

            assertThat(text).accepts("ä".repeat(99) + "Ö").rejects("ä".repeat(99));
        }
    }

    @Test
    void searchAgreesWithTheJdkAndItsPlainRunOccursInEachMatch() {
        Random random = new Random(157);
        JsonMapper plain = new JsonMapper();
        JsonMapper escaping = JsonMapper.builder()
                .enable(JsonWriteFeature.ESCAPE_NON_ASCII, JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
                .build();
        for (int round = 0; round < 20_000; round++) {
            String text = text(random, 1 + random.nextInt(2));
            String value = text(random, random.nextInt(40));
            SearchText search = SearchText.of(text);

            assertThat(search.nameMatcher().test(value))
                    .as("%s in %s", text, value)
                    .isEqualTo(contains(value, text));
            for (JsonMapper mapper : List.of(plain, escaping)) {
                byte[] json = mapper.writeValueAsBytes(value);
                String shown = new String(json, UTF_8);
                boolean matches = contains('"' + value + '"', text) || (text.contains("\\") && contains(shown, text));
                assertThat(search.jsonMatcher().test(json))
                        .as("%s in %s", text, shown)
                        .isEqualTo(matches);
                assertThat(!matches || shown.toLowerCase(Locale.ROOT).contains(search.plainRun()))
                        .isTrue();
            }
        }
    }

    private static String text(Random random, int length) {
        return new String(
                random.ints(length, 0, ALPHABET.length).map(at -> ALPHABET[at]).toArray(), 0, length);
    }

    private static boolean contains(String value, String text) {
        return IntStream.range(0, value.length()).anyMatch(at -> value.regionMatches(true, at, text, 0, text.length()));
    }
}
