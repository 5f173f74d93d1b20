package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that each Chinese page has the commands, links and figures of its English original. */
class TranslationsTest {
    private static final Path HOME = Path.of("..");

    /** The English original of each translation. */
    private static final Map<Path, Path> ORIGINALS = Map.of(
            HOME.resolve("README.zh-CN.md"), HOME.resolve("README.md"),
            HOME.resolve("docs/zh-CN/concepts.md"), HOME.resolve("docs/start/concepts.md"),
            HOME.resolve("docs/zh-CN/applications.md"), HOME.resolve("docs/start/applications.md"),
            HOME.resolve("docs/zh-CN/tutorial.md"), HOME.resolve("docs/start/tutorial.md"),
            HOME.resolve("docs/zh-CN/migrate.md"), HOME.resolve("docs/start/migrate.md"),
            HOME.resolve("docs/zh-CN/troubleshooting.md"), HOME.resolve("docs/operations/troubleshooting.md"));

    private static final Pattern BLOCK = Pattern.compile("(?s)```.*?```");
    private static final Pattern INLINE_CODE = Pattern.compile("`[^`]+`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)#]*)#?([^)]*)\\)");
    private static final Pattern NUMBER = Pattern.compile("\\d+(?:[.,]\\d+)+|\\d{2,}");

    static Stream<Path> translations() {
        return ORIGINALS.keySet().stream().sorted();
    }

    @Test
    void everyChinesePageHasAnOriginal() throws IOException {
        try (Stream<Path> pages = Files.list(HOME.resolve("docs/zh-CN"))) {
            assertThat(pages.toList()).isSubsetOf(ORIGINALS.keySet());
        }
    }

    @ParameterizedTest
    @MethodSource("translations")
    void isMarkedAsTranslatedByAModel(Path page) throws IOException {
        assertThat(Files.readString(page)).contains("本页由模型翻译");
    }

    @ParameterizedTest
    @MethodSource("translations")
    void codeBlocksDifferOnlyInComments(Path page) throws IOException {
        assertThat(blocks(page)).containsExactlyElementsOf(blocks(ORIGINALS.get(page)));
    }

    /** Chinese has another word order, so the order does not count. */
    @ParameterizedTest
    @MethodSource("translations")
    void inlineCodeAndFiguresAreEqual(Path page) throws IOException {
        for (Pattern pattern : List.of(INLINE_CODE, NUMBER)) {
            assertThat(find(pattern, prose(page)))
                    .containsExactlyInAnyOrderElementsOf(find(pattern, prose(ORIGINALS.get(page))));
        }
    }

    @ParameterizedTest
    @MethodSource("translations")
    void sectionsAndLinksAreEqual(Path page) throws IOException {
        assertThat(anchors(page)).hasSameSizeAs(anchors(ORIGINALS.get(page)));
        assertThat(links(page)).containsExactlyInAnyOrderElementsOf(links(ORIGINALS.get(page)));
    }

    private static List<String> blocks(Path page) throws IOException {
        return find(BLOCK, Files.readString(page)).stream()
                .map(block -> block.replaceAll(" +# .*", ""))
                .toList();
    }

    /** A link to a translation counts as one to the same section of its original. */
    private static List<String> links(Path page) throws IOException {
        List<String> links = new ArrayList<>();
        for (MatchResult link : LINK.matcher(prose(page)).results().toList()) {
            if (link.group(1).startsWith("http")) {
                links.add(link.group());
                continue;
            }
            Path target = link.group(1).isEmpty()
                    ? page
                    : page.resolveSibling(link.group(1)).normalize();
            String section = link.group(2).isEmpty()
                    ? ""
                    : ", heading " + anchors(target).indexOf(link.group(2));
            links.add(ORIGINALS.getOrDefault(target, target) + section);
        }
        return links;
    }

    private static List<String> anchors(Path page) throws IOException {
        return prose(page)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(LinksTest::anchor)
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }
}
