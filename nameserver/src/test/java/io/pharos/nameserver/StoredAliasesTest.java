package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.nameserver.kv.KvStore;
import io.pharos.nameserver.network.AddressAliases;
import io.pharos.nameserver.network.NetworkSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The addresses that brokers advertise in other networks, as they are stored. Never regenerate the file. */
class StoredAliasesTest {
    private static final Map<String, String> ALIASES =
            Map.of("10.0.0.1:10911", "mq.test:30911", "10.0.0.2:10911", "mq.test:30912");

    private static AddressAliases open(Path file) throws IOException {
        return new AddressAliases(
                NetworkSettings.parse("outside=9877", "", 9876), KvStore.open(file, FileOps.system()));
    }

    @Test
    void storedAliasesKeepTheirMeaning(@TempDir Path directory) throws IOException {
        Path pinned = directory.resolve("pinned.json");
        try (InputStream stored = getClass().getResourceAsStream("/formats/kvConfig-aliases.json")) {
            Files.copy(stored, pinned);
        }
        Path written = directory.resolve("written.json");
        AddressAliases fresh = open(written);
        ALIASES.forEach((address, alias) -> fresh.store("a", address, "outside=" + alias, other -> null));

        assertThat(open(pinned).in("outside")).isEqualTo(ALIASES);
        assertThat(written).hasSameBinaryContentAs(pinned);
    }
}
