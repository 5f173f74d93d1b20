package io.pharos.store.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.FileOps;
import io.pharos.protocol.frame.Quoted;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectStoreTest {
    @TempDir
    Path directory;

    private ObjectStore store;

    @BeforeEach
    void openStore() throws IOException {
        store = ObjectStores.open("file://" + directory.resolve("the tier"), S3Settings.DEFAULTS);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void aPutDeletesWhatKilledWritersLeft() throws IOException {
        Path incoming = Files.createDirectory(directory.resolve("the tier/.incoming"));
        Path old = Files.setLastModifiedTime(Files.createFile(incoming.resolve("old")), FileTime.fromMillis(0));
        Path current = Files.createFile(incoming.resolve("current"));

        store.put("key", new byte[1]);

        assertThat(old).doesNotExist();
        assertThat(current).exists();
        assertThat(store.list("")).hasSize(1);
    }

    @Test
    void onlyABucketNeedsTheS3Module() throws Exception {
        URL[] pharosOnly = Stream.of(ObjectStores.class, FileOps.class, Quoted.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(pharosOnly, ClassLoader.getPlatformClassLoader())) {
            Class<?> settings = loader.loadClass(S3Settings.class.getName());
            Method open = loader.loadClass(ObjectStores.class.getName()).getMethod("open", String.class, settings);
            Object complete = settings.getMethod("of", String.class, String.class, String.class)
                    .invoke(null, "http://127.0.0.1:9000", "access", "secret");

            Object opened =
                    open.invoke(null, store.url(), settings.getField("DEFAULTS").get(null));

            assertThat(opened.getClass().getName()).isEqualTo(DirectoryObjectStore.class.getName());
            assertThatThrownBy(() -> open.invoke(null, "s3://bucket", complete))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("add the dependency io.pharos:pharos-s3");
        }
    }

    @Test
    void invalidUrlsAreRejectedWithoutBeingRepeated() {
        for (String url : List.of(
                "/data",
                "file://data",
                "file:///",
                "http://secret",
                "s3://",
                "s3://key:secret@b/p",
                "s3://bucket/../a")) {
            assertThatThrownBy(() -> ObjectStores.checkUrl(url))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void incompleteS3SettingsAreRejected() {
        Map.of(
                        S3Settings.DEFAULTS,
                        "set tieredS3Region",
                        S3Settings.of("127.0.0.1:9000", "a", "b"),
                        "tieredS3Endpoint is invalid",
                        S3Settings.of("http://127.0.0.1:9000", "a", ""),
                        "set both",
                        S3Settings.of("http://127.0.0.1:9000", "", ""),
                        "there are no S3 credentials")
                .forEach((settings, message) -> assertThatThrownBy(() -> ObjectStores.check("s3://bucket", settings))
                        .hasMessageContaining(message));
    }
}
