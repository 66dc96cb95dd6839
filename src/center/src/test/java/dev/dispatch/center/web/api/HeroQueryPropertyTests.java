package dev.dispatch.center.web.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.worker.Workers;
import java.net.URLEncoder;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lists and terminates random heroes by random texts, and compares each result with a plain list. */
@CenterTest
record HeroQueryPropertyTests(Visitor program, HeroRegistry registry) {
    private static final List<String> PARTS =
            List.of("7", "1", "/", " ", "a", "B", "b", "Ö", "ö", "İ", "i", "Σ", "ς", "%", "_", "\\", "+", "🦸");

    @Test
    void apiAgreesWithAList() {
        Random random = new Random(157);
        NavigableSet<String> heroes =
                new TreeSet<>(String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder()));
        int terminated = 0;
        for (int round = 0; round < 100; round++) {
            while (heroes.size() < 60) {
                String name = Workers.normalize(text(random, 5));
                if (!name.isEmpty() && heroes.add(name)) {
                    registry.enlist(name);
                }
            }
            String text = text(random, 2).replace("  ", " ");
            boolean isPrefix = random.nextBoolean();
            String path = "/api/heroes?" + (isPrefix ? "prefix=" : "search=") + URLEncoder.encode(text, UTF_8);
            List<String> matches = heroes.stream()
                    .filter(name -> isPrefix ? name.startsWith(text) : contains(name, text))
                    .toList();

            assertThat(names(path + "&size=500")).as(path).isEqualTo(matches);
            assertThat(program.send("DELETE", path, "").statusCode()).as(path).isEqualTo(text.isBlank() ? 400 : 200);
            if (!text.isBlank()) {
                matches.forEach(heroes::remove);
                terminated += matches.size();
            }
            assertThat(names("/api/heroes?size=500")).as(path).isEqualTo(List.copyOf(heroes));
        }
        assertThat(terminated).isGreaterThan(50);
    }

    private List<String> names(String path) {
        return program.read(path).get("content").findValuesAsString("name");
    }

    private static String text(Random random, int most) {
        return random.ints(random.nextInt(most + 1), 0, PARTS.size())
                .mapToObj(PARTS::get)
                .collect(Collectors.joining());
    }

    private static boolean contains(String name, String part) {
        return IntStream.range(0, name.length()).anyMatch(at -> name.regionMatches(true, at, part, 0, part.length()));
    }
}
