package io.pharos.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.store.object.NoSuchObjectException;
import io.pharos.store.object.ObjectInfo;
import io.pharos.store.object.ObjectStore;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What every backend must do. */
abstract class ObjectStoreContract {
    @TempDir
    Path directory;

    ObjectStore store;

    /** Opens an empty store. */
    abstract ObjectStore open() throws IOException;

    @BeforeEach
    void openStore() throws IOException {
        store = open();
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void rangesReturnWhatWasPut() throws IOException {
        byte[] content = new byte[3_000_000];
        Random random = new Random(1);
        random.nextBytes(content);
        store.put("a/bytes", content);
        store.put("a/file", Files.write(directory.resolve("spool"), content));

        for (String key : List.of("a/bytes", "a/file")) {
            assertThat(store.get(key)).isEqualTo(content);
            assertThat(store.head(key).orElseThrow().size()).isEqualTo(content.length);
            for (int i = 0; i < 5; i++) {
                int from = random.nextInt(content.length);
                int to = i == 0 ? content.length : from + random.nextInt(content.length - from);
                assertThat(store.get(key, from, to - from)).isEqualTo(Arrays.copyOfRange(content, from, to));
            }
        }
    }

    @Test
    void aPutReplacesTheObject() throws IOException {
        store.put("key", new byte[] {1, 2});
        store.put("key", new byte[0]);

        assertThat(store.get("key")).isEmpty();
        assertThat(store.get("key", 0, 0)).isEmpty();
    }

    @Test
    void aRangePastTheEndFails() throws IOException {
        store.put("key", new byte[10]);

        assertThatThrownBy(() -> store.get("key", 5, 6)).isInstanceOf(EOFException.class);
        assertThatThrownBy(() -> store.get("key", 10, 1)).isInstanceOf(EOFException.class);
    }

    @Test
    void aDeletedObjectIsMissing() throws IOException {
        store.put("a/b/c", new byte[1]);
        store.delete("a/b/c");
        store.delete("a/b/c");

        assertThat(store.head("a/b/c")).isEmpty();
        assertThat(store.list("")).isEmpty();
        assertThatThrownBy(() -> store.get("a/b/c")).isInstanceOf(NoSuchObjectException.class);
        assertThatThrownBy(() -> store.get("a/b/c", 0, 1)).isInstanceOf(NoSuchObjectException.class);
    }

    @Test
    void aListingIsSortedAndMatchesAnyPrefix() throws IOException {
        for (String key : List.of("b", "a/2/y", "a/10/x", "a/1", "ab")) {
            store.put(key, new byte[key.length()]);
        }

        assertThat(store.list("")).extracting(ObjectInfo::key).containsExactly("a/1", "a/10/x", "a/2/y", "ab", "b");
        assertThat(store.list("a/1")).extracting(ObjectInfo::size).containsExactly(3L, 6L);
        assertThat(store.list("a/")).hasSize(3);
        assertThat(store.list("c/")).isEmpty();
    }

    @Test
    void invalidKeysAreRejected() {
        for (String key : List.of("", "/a", "a/", "a//b", "../a", "a/../b", ".incoming/a", "a b")) {
            assertThatThrownBy(() -> store.put(key, new byte[1])).isInstanceOf(IllegalArgumentException.class);
        }
    }

    static void assertEveryCallFails(ObjectStore broken, String message) {
        List<ThrowingCallable> calls = List.of(
                () -> broken.put("a/b", new byte[1]),
                () -> broken.get("a/b"),
                () -> broken.get("a/b", 0, 1),
                () -> broken.head("a/b"),
                () -> broken.list(""),
                () -> broken.delete("a/b"));
        for (ThrowingCallable call : calls) {
            assertThatThrownBy(call).isExactlyInstanceOf(IOException.class).hasMessageContaining(message);
        }
    }
}
