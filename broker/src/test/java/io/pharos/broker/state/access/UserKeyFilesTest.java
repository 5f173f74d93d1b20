package io.pharos.broker.state.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserKeyFilesTest {
    @TempDir
    private Path directory;

    private Path write(String name, String letter) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), letter.repeat(44)),
                PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void onlyARotationChangesTheKeyAndNoSecretBecomesUnreadable() throws Exception {
        BrokerConfig config = BrokerConfig.reader()
                .flags(Map.of(
                        "storePathRootDir",
                        directory.toString(),
                        "userKeyFile",
                        write("key", "A").toString()))
                .build();
        UserKeyFiles keys = new UserKeyFiles(config);
        String old = keys.cipher().encrypt("shop", "secret");

        for (String mistake : List.of("", "B")) {
            write("key", mistake);
            assertThat(keys.reload()).isFalse();
        }
        Path other = write("key.other", "A");
        assertThat(keys.reload()).isTrue();
        Files.delete(other);
        assertThat(keys.isSwitching()).isTrue();
        assertThat(keys.cipher().needsOtherKey("shop", old)).isFalse();
        assertThat(Stream.generate(keys::reload).limit(4)).containsExactly(false, false, true, false);

        assertThat(keys.isSwitching()).isFalse();
        assertThat(keys.cipher().needsOtherKey("shop", old)).isTrue();
        assertThat(new UserKeyFiles(config)
                        .cipher()
                        .decrypt("shop", keys.cipher().encrypt("shop", "secret")))
                .isEqualTo("secret");
    }

    @Test
    void configurationCanNameTheOtherKey() throws Exception {
        Path other = write("second", "A");
        BrokerConfig config = BrokerConfig.reader()
                .flags(Map.of(
                        "storePathRootDir",
                        directory.toString(),
                        "userKeyFile",
                        write("key", "B").toString(),
                        "otherUserKeyFile",
                        other.toString()))
                .build();

        String old = SecretCipher.ofFile("userKeyFile", other).encrypt("shop", "secret");

        assertThat(new UserKeyFiles(config).cipher().decrypt("shop", old)).isEqualTo("secret");
    }
}
