package io.pharos.console.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.console.auth.Logins.User;
import io.pharos.testkit.ManualClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginsTest {
    /** Of "password", with one iteration, from Python's hashlib. */
    private static final String HASH =
            "pbkdf2-sha256$1$0123456789abcdef0123456789abcdef$de1e93f6a7af2782f9969cd70612e91fa3dbba53eee0df1022a341c885b3090c";

    private final ManualClock clock = new ManualClock();
    private Path file;
    private Logins sessions;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        file = Files.writeString(
                directory.resolve("users"), "\uFEFF# staff\r\n\r\n ann : Operator : " + HASH + " \r\n");
        sessions = new Logins(UsersFile.open(file), null, clock);
    }

    @Test
    void sessionExpires() throws Exception {
        String token = sessions.login("ann", "password", "host").orElseThrow();
        assertThat(sessions.user(token)).contains(new User("ann", UserRole.OPERATOR));

        clock.advance(Logins.LIFETIME);

        assertThat(sessions.user(token)).isEmpty();
    }

    @Test
    void editsOfTheFileApplyToOpenSessions() throws Exception {
        String token = sessions.login("ann", "password", "host").orElseThrow();

        Files.writeString(file, "ann:viewer:" + HASH);
        assertThat(sessions.user(token)).contains(new User("ann", UserRole.VIEWER));
        Files.writeString(file, "ann:viewer:" + HASH + "\ntypo");
        assertThat(sessions.user(token)).isEmpty();
        Files.writeString(file, "ann:viewer:" + HASH);
        UsersFile.put(file, "ann", UserRole.VIEWER, "another password");
        assertThat(sessions.user(token)).isEmpty();
        assertThat(Files.readAllLines(file)).hasSize(1);
    }

    @Test
    void addingAUserKeepsTheFilesPermissionsAndLink() throws Exception {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

        UsersFile.put(Files.createSymbolicLink(file.resolveSibling("link"), file), "bob", UserRole.VIEWER, "password");

        assertThat(Files.readString(file)).contains("bob:");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void failedLoginsLockTheNameOutAtTheirAddressForAMinute() throws Exception {
        for (int i = 0; i < 5; i++) {
            assertThat(sessions.login("ann", "wrong", "host")).isEmpty();
        }

        assertThatThrownBy(() -> sessions.login("ann", "password", "host"))
                .isInstanceOf(Logins.ThrottledException.class);
        assertThat(sessions.login("ann", "password", "other host")).isPresent();
        clock.advance(Duration.ofMinutes(1));
        assertThat(sessions.login("ann", "password", "host")).isPresent();
    }

    @Test
    void oneUsersFailuresDoNotLockOutOthersBehindTheSameProxy() throws Exception {
        Files.writeString(file, "ann:viewer:" + HASH + "\n");
        for (int i = 0; i < 25; i++) {
            assertThat(sessions.login("ann", "password", "proxy")).isPresent();
            if (i % 5 == 0) {
                Files.writeString(file, "user" + i / 5 + ":viewer:" + HASH + "\n", StandardOpenOption.APPEND);
            }
            assertThat(sessions.login("user" + i / 5, "wrong", "proxy")).isEmpty();
        }
        assertThatThrownBy(() -> sessions.login("ann", "password", "proxy"))
                .isInstanceOf(Logins.ThrottledException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "'', no user",
        "ann:viewer:plain-text, line 1: the third field is not a password hash",
        "ann:admin:x, line 1: the role must be viewer or operator",
        "ann viewer x, line 1: expected name:role:hash"
    })
    void malformedFileNamesTheLineButNotItsContent(String content, String cause) throws Exception {
        Files.writeString(file, content);

        assertThatThrownBy(() -> UsersFile.open(file))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("plain-text");
    }
}
