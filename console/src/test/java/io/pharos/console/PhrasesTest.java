package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares {@code chinese-phrases.js} with the servers' sources. {@link BrowserTest} runs the translation. */
class PhrasesTest {
    private static final Path TABLE = Path.of("src/main/resources/io/pharos/console/web/js/chinese-phrases.js");
    private static final Pattern ENTRY = Pattern.compile("(?m)^ {4}\"(.+?)\":\\s+\"(.+)\",$");
    private static final Pattern SLOT = Pattern.compile("\\{(name|text|phrase)}");

    /** Commands, options and format specifiers, which fill slots. */
    private static final Pattern COPIED =
            Pattern.compile("'(pharos|--)[^']*'?|^pharos .*|^[^']*'(?=[,;]|$)|^' |(?<!\\w)--?\\w\\S*|%[sd]");

    /** Parts of commands that are built outside their quotes. */
    private static final Set<String> VERBS = Set.of("update", "undrain", "broker add");

    /** A sentence may continue in another template after these. */
    private static final Pattern JOINT = Pattern.compile("[,;:] (and |or )?");

    @Test
    void everyPhraseOfTheServersHasATemplate() throws IOException {
        PhraseSources sources = new PhraseSources(Path.of(".."));
        String templates = String.join("\n", table().keySet());

        assertThat(sources.suppliers).as("suppliers that still exist").containsAll(PhraseSources.SUPPLIERS);
        assertThat(sources.literals.stream()
                        .filter(literal -> !wordsOf(literal.text()).allMatch(words -> has(templates, words))))
                .as("phrases without a template in %s", TABLE)
                .isEmpty();
    }

    @Test
    void everyTranslationHasEachSlotOnce() throws IOException {
        table().forEach((english, chinese) -> {
            List<String> slots = IntStream.range(
                            0, (int) SLOT.matcher(english).results().count())
                    .mapToObj(index -> "{" + index + "}")
                    .toList();
            assertThat(Pattern.compile("\\{\\w*}").matcher(chinese).results().map(slot -> slot.group()))
                    .as(english)
                    .containsExactlyInAnyOrderElementsOf(slots);
            assertThat(chinese).as(english).containsPattern("[\\p{IsHan}，；：。（]");
        });
    }

    private static Map<String, String> table() throws IOException {
        return ENTRY.matcher(Files.readString(TABLE))
                .results()
                .collect(Collectors.toMap(entry -> entry.group(1), entry -> entry.group(2)));
    }

    /** The clauses of a literal, without the punctuation around them. */
    private static Stream<String> wordsOf(String literal) {
        return COPIED.splitAsStream(literal)
                .flatMap(JOINT::splitAsStream)
                .map(words -> words.replaceAll("^\\W+|\\W+$", ""))
                .filter(words -> !words.isEmpty() && !VERBS.contains(words));
    }

    private static boolean has(String templates, String words) {
        return Pattern.compile("(?<![\\w{])" + Pattern.quote(words) + "(?![\\w}])")
                .matcher(templates)
                .find();
    }
}
