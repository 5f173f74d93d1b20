package io.pharos.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.FileOps;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.access.Who;
import io.pharos.testkit.ManualClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigStoreTest {
    private static final Who OPERATOR = new Who("10.0.0.9:1234", null);

    @TempDir
    private Path directory;

    private record Bounds(long least, long most) {
        static Bounds of(Settings settings) {
            Bounds bounds = new Bounds(settings.get(TestKeys.LEAST), settings.get(TestKeys.MOST));
            if (bounds.least > bounds.most) {
                throw new IllegalArgumentException("least is above most");
            }
            return bounds;
        }
    }

    @Test
    void listenerIsNotifiedOncePerChange() throws Exception {
        ConfigStore<Bounds> store = open();
        List<Bounds> received = new ArrayList<>();
        store.onChange(received::add);
        store.update("least=2\nmost=3", OPERATOR);
        store.update("least=2", OPERATOR);
        store.update("most=4", OPERATOR);

        assertThat(received).containsExactly(new Bounds(2, 3), new Bounds(2, 4));
        assertThat(store.updates()).isEqualTo(2);
        assertThat(open().live()).isEqualTo(new Bounds(2, 4));
    }

    @Test
    void failedListenerIsNotifiedAgainWhenTheUpdateIsRepeated() throws Exception {
        ConfigStore<Bounds> store = open();
        List<Bounds> received = new ArrayList<>();
        AtomicBoolean isFull = new AtomicBoolean(true);
        store.onChange(bounds -> {
            if (isFull.get()) {
                throw new RequestFailed(1, "no room");
            }
            received.add(bounds);
        });
        List<Bounds> other = new ArrayList<>();
        store.onChange(other::add);
        for (int i = 1; i <= 2; i++) {
            assertThatThrownBy(() -> store.update("least=2", OPERATOR))
                    .hasMessageContaining("in force, but applying it partly failed; send it again: no room");
            assertThat(other).hasSize(i);
        }
        isFull.set(false);
        store.update("least=2", OPERATOR);
        store.update("least=2", OPERATOR);
        assertThat(received).containsExactly(new Bounds(2, 10));
        assertThat(store.updates()).isEqualTo(1);
    }

    @Test
    void inconsistentValuesAreRejectedBeforeTheyAreStored() throws Exception {
        ConfigStore<Bounds> store = open();

        assertThatThrownBy(() -> store.update("least=11", OPERATOR))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("config update refused, nothing changed: key least: least is above most");
        assertThat(store.live()).isEqualTo(new Bounds(1, 10));
        assertThat(open().live()).isEqualTo(new Bounds(1, 10));
    }

    @Test
    void storeFailureNamesTheServerWhoseLogHasTheCause() throws Exception {
        ConfigStore<Bounds> store = open();
        Files.writeString(directory.resolve("own"), "in the way");

        assertThatThrownBy(() -> store.update("least=2", OPERATOR))
                .hasMessageContaining("it could not be stored, see the log of the test server");
        assertThat(store.live().least()).isEqualTo(1);
    }

    private ConfigStore<Bounds> open() throws Exception {
        LogLimiter logLimiter = new LogLimiter(new ManualClock(), "updates", Duration.ofSeconds(10), 2);
        Settings settings = new SettingsReader(TestKeys.ALL).build(read -> List.of());
        return ConfigStore.open(settings, directory.resolve("own"), Bounds::of, FileOps.system(), logLimiter);
    }
}
