package io.pharos.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsReaderTest {
    private final SettingsReader reader = new SettingsReader(TestKeys.ALL);

    @Test
    void theLaterSourceWinsAndDefaultsComeLast(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("server.conf"), "least=2\nmost=20\nold=y\n");
        reader.file(file, TestKeys.FILE);
        reader.flags(Map.of("least", "3"));
        reader.setDefault(TestKeys.MOST, 30L);
        reader.setDefault(TestKeys.FIXED, false);
        Settings settings = reader.build(read -> List.of());

        assertThat(settings.get(TestKeys.LEAST)).isEqualTo(3);
        assertThat(settings.get(TestKeys.MOST)).isEqualTo(20);
        assertThat(settings.get(TestKeys.FIXED)).isFalse();
        assertThat(settings.place(TestKeys.FILE)).isEqualTo(file);
        assertThat(settings.remarks()).containsExactly("key old in file server.conf has no effect: No longer used.");
    }

    @Test
    void tlsEnableIsAlsoPrintedAsUseTls() throws Exception {
        assertThat(reader.build(read -> List.of()).printed()).contains("tls.enable=false\n", "useTLS=false\n");

        reader.flags(Map.of("useTLS", "true"));
        assertThat(reader.build(read -> List.of()).printed()).contains("tls.enable=true\n", "useTLS=true\n");
    }

    @Test
    void allProblemsAreReportedTogether() {
        reader.flags(Map.of("least", "x", "most", "101", "peerAccessKey", "k"));

        assertThatThrownBy(() -> reader.build(read -> List.of("most is odd")))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageStartingWith("invalid configuration: ")
                .hasMessageContainingAll(
                        "least=[x] in command line",
                        "most=[101] in command line: it must be a whole number from 0 to 100",
                        "peerAccessKey needs credentialsFile",
                        "most is odd");
    }

    @Test
    void duplicateKeyDeclarationIsNamed() {
        assertThatThrownBy(() -> KeyCatalog.of("test server", TestKeys.class, List.of(TestKeys.MOST)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("declared twice: most");
    }
}
