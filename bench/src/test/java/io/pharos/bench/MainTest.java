package io.pharos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class MainTest {
    @Test
    void commandsOfThePageHaveKnownOptionsAndWorkloads() throws IOException {
        List<String> commands = Pattern.compile("bench/run ([a-z][^`\\n]*)")
                .matcher(Files.readString(Path.of("../docs/benchmarks.md")))
                .results()
                .map(found -> found.group(1))
                .toList();

        assertThat(commands).isNotEmpty().allSatisfy(command -> {
            CommandLine.ParseResult parsed =
                    Main.commandLine().parseArgs(command.split(" ", -1)).subcommand();
            List<?> known = (List<?>) parsed.commandSpec().findOption("--works").initialValue();
            assertThat(parsed.matchedOptionValue("--works", List.of())).isSubsetOf(known);
        });
    }
}
