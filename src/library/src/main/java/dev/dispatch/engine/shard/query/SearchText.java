package dev.dispatch.engine.shard.query;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A text to find in names or in JSON, ignoring case.
 *
 * @param spellings for each character of the text, all characters that equal it if case is ignored. The caller looks
 *     them up, so replicas agree even if their JDKs have different Unicode versions
 */
public record SearchText(String text, List<String> spellings) {
    public static SearchText of(String text) {
        return new SearchText(
                text,
                text.codePoints()
                        .mapToObj(each -> Cases.BY_FOLDED.getOrDefault(fold(each), Character.toString(each)))
                        .toList());
    }

    public static @Nullable String textOf(@Nullable SearchText search) {
        return search == null ? null : search.text;
    }

    private static int fold(int character) {
        return Character.toLowerCase(Character.toUpperCase(character));
    }

    /** Built at the first search. Only the first two planes of Unicode have letters with a case. */
    private static final class Cases {
        static final Map<Integer, String> BY_FOLDED = IntStream.range(0, 2 * Character.MIN_SUPPLEMENTARY_CODE_POINT)
                .filter(each -> fold(each) != each)
                .boxed()
                .collect(Collectors.groupingBy(
                        SearchText::fold,
                        Collectors.mapping(
                                each -> Character.toString(fold(each)) + Character.toString(each),
                                Collectors.joining())));
    }

    /**
     * The longest run of the text that each match has in plain ASCII, in lower case. SQL can narrow a search by it. It
     * has no I, K or S, which have spellings beyond ASCII, and nothing that JSON or {@code LIKE} escape.
     */
    public String plainRun() {
        return Stream.of(text.split("[^-.:@ 0-9A-HJL-RT-Za-hjl-rt-z]"))
                .max(Comparator.comparingInt(String::length))
                .orElse("")
                .toLowerCase(Locale.ROOT);
    }

    Predicate<String> nameMatcher() {
        if (text.isEmpty()) {
            return _ -> true;
        }
        Utf8Search search = new Utf8Search(spellings, false);
        return name -> search.test(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Finds the text as the application has it, such as {@code 27" matt}, or with the escapes that JSON shows. */
    public Predicate<byte[]> jsonMatcher() {
        if (text.isEmpty()) {
            return _ -> true;
        }
        Utf8Search unescaped = new Utf8Search(spellings, true);
        return text.contains("\\") ? unescaped.or(new Utf8Search(spellings, false)) : unescaped;
    }
}
