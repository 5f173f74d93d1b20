package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.LiteKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.config.S3Keys;
import io.pharos.broker.config.TierKeys;
import io.pharos.controller.ControllerKeys;
import io.pharos.nameserver.config.NameServerKeys;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.KeyCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the documented configuration keys match the servers. */
class KeyTablesTest {

    private static final List<ConfigKey<?>> SHARED = keys(Object.class);

    @Test
    void commonKeysAreDocumented() throws IOException {
        assertThat(documented("Common keys")).containsExactlyElementsOf(rows(SHARED));
    }

    @Test
    void serverSpecificKeysAreDocumented() throws IOException {
        assertThat(documented("Name server keys")).containsExactlyElementsOf(rows(own(NameServerKeys.class)));
        assertThat(documented("Broker keys")).containsExactlyElementsOf(rows(own(BrokerKeys.class)));
    }

    @Test
    void keysOfFeaturesAreDocumented() throws IOException {
        assertThat(documented("Replication keys")).containsExactlyElementsOf(rows(ReplicationKeys.ALL));
        assertThat(documented("Access control keys")).containsExactlyElementsOf(rows(AccessKeys.ALL));
        assertThat(documented("Tiered storage keys")).containsExactlyElementsOf(rows(TierKeys.ALL));
        assertThat(documented("Lite topic keys")).containsExactlyElementsOf(rows(LiteKeys.ALL));
        assertThat(documented("S3 keys")).containsExactlyElementsOf(rows(S3Keys.ALL));
        assertThat(documented("Controller keys")).containsExactlyElementsOf(rows(ControllerKeys.ALL));
    }

    private static List<ConfigKey<?>> own(Class<?> declaring) {
        return keys(declaring).stream().filter(key -> !SHARED.contains(key)).toList();
    }

    private static List<ConfigKey<?>> keys(Class<?> declaring) {
        return List.copyOf(KeyCatalog.of("server", declaring, List.of()).all());
    }

    private static List<String> documented(String heading) throws IOException {
        return Files.readAllLines(Path.of("..", "docs", "reference", "configuration.md")).stream()
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| `"))
                .toList();
    }

    private static List<String> rows(List<ConfigKey<?>> keys) {
        return keys.stream().map(KeyTablesTest::row).toList();
    }

    private static String row(ConfigKey<?> key) {
        // If a default depends on something else, the description states it.
        String unset =
                key.sentence().contains("by default") ? "" : key.defaultValue().toString();
        String values = key.range()
                .replaceFirst("^(a whole number from|one of|a(?= text)) ", "")
                .replace("true or false", "true, false");
        String overTheNetwork = switch (key.use()) {
            case LIVE -> "yes";
            case START -> "no";
            case PLACE -> "never";
            case NONE, HIDDEN -> "no effect";
        };
        return String.join(
                " | ", "| `" + key + "`", unset.isEmpty() ? "-" : unset, values, overTheNetwork, key.sentence() + " |");
    }
}
