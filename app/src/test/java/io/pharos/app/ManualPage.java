package io.pharos.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The code blocks of a page under {@code docs}, for tests that follow it. */
record ManualPage(String path) {
    /** The blocks of a language from a heading up to the next one. */
    List<String> blocks(String heading, String language) throws IOException {
        String text = Files.readString(Path.of("../docs", path));
        String section = text.substring(text.indexOf("# " + heading + "\n")).split("\n##", -1)[0];
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(section)
                .results()
                .map(block -> block.group(1).stripIndent().strip())
                .toList();
    }

    /** The {@code key=value} lines of a block. */
    static List<String> settings(String block) {
        return block.lines()
                .map(String::strip)
                .filter(line -> !line.startsWith("#"))
                .toList();
    }
}
