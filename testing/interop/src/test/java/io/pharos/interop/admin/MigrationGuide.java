package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The commands of the manual's page on migration. */
final class MigrationGuide {
    private MigrationGuide() {}

    /** The command lines of a section. Those that ask for confirmation get {@code --yes}, as tests have no terminal. */
    static List<String> commands(String heading) throws IOException {
        List<String> commands = Files.readAllLines(Path.of("../../docs/start/migrate.md")).stream()
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .map(line -> line.replaceFirst(" #.*", "").strip())
                .filter(line -> line.startsWith("pharos "))
                .map(line -> line.matches("pharos (drain|migrate|go-back|config set) (?!.*--dry-run).*")
                        ? line + " --yes"
                        : line)
                .toList();
        assertThat(commands).as(heading).isNotEmpty();
        return commands;
    }
}
