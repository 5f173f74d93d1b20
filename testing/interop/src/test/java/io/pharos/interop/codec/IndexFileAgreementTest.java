package io.pharos.interop.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Release;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Appended;
import io.pharos.store.KeyIndexSettings;
import io.pharos.store.KeyQuery;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each side reads the key index files that the other writes. */
class IndexFileAgreementTest {
    private static final Host HOST = Host.parse("10.0.0.1:10911");
    private static final KeyIndexSettings INDEX = new KeyIndexSettings(true, 50, 1000);
    private static final int MESSAGES = 120;

    @TempDir
    private Path directory;

    private final ManualClock clock = new ManualClock();
    private final List<Appended> stored = new ArrayList<>();

    private MessageStore open(KeyIndexSettings index) throws IOException {
        StoreSettings settings =
                StoreSettings.in(directory, HOST).withSizes(1 << 20, 100).withKeyIndex(index);
        return MessageStore.open(settings, ReadLimits.DEFAULT, 1 << 30, clock, (topic, queue, next) -> {});
    }

    private void fill(MessageStore store) {
        for (int i = 0; i < MESSAGES; i++) {
            clock.advance(Duration.ofMillis(700));
            Map<String, String> properties = Map.of("UNIQ_KEY", "u" + i, "KEYS", "k" + i % 7 + " größe", "TAGS", "t");
            stored.add(store.append(
                            new Message(
                                    "Topic",
                                    i % 3,
                                    0,
                                    0,
                                    0,
                                    HOST,
                                    0,
                                    0,
                                    MessageProperties.format(properties),
                                    ByteBuffer.allocate(100)),
                            true)
                    .join());
        }
    }

    /** Adds to an Apache RocketMQ index everything that release 5.5.0 adds to its own. */
    private void fill(TheirIndexFile theirs) throws ReflectiveOperationException {
        for (int i = 0; i < MESSAGES; i++) {
            Appended message = stored.get(i);
            for (String key : List.of("u" + i, "k" + i % 7, "größe", "T#t")) {
                assertThat(theirs.put("Topic#" + key, message.physicalOffset(0), message.storeMillis()))
                        .isTrue();
            }
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("index"))) {
            return files.toList();
        }
    }

    private List<Long> offsets(int every, int rest) {
        List<Long> offsets = new ArrayList<>();
        for (int i = rest; i < MESSAGES; i += every) {
            offsets.add(stored.get(i).physicalOffset(0));
        }
        return offsets;
    }

    @ParameterizedTest
    @EnumSource
    void apacheFindsWhatWeIndexed(Release release) throws Exception {
        try (MessageStore store = open(INDEX)) {
            fill(store);
        }
        assertThat(files()).hasSize(1);
        Path ours = files().get(0);
        try (TheirIndexFile theirs = new TheirIndexFile(release, ours, INDEX.hashSlots(), INDEX.fileEntries())) {
            theirs.load();
            List<Long> all = offsets(1, 0);
            Collections.reverse(all);
            assertThat(theirs.find("Topic#größe", 1000)).isEqualTo(all);
            List<Long> some = offsets(7, 3);
            Collections.reverse(some);
            assertThat(theirs.find("Topic#k3", 1000)).isEqualTo(some);
            assertThat(theirs.find("Topic#u5", 1000))
                    .containsExactly(stored.get(5).physicalOffset(0));
        }
        Path same = directory.resolve("20260101000000000");
        try (TheirIndexFile theirs = new TheirIndexFile(release, same, INDEX.hashSlots(), INDEX.fileEntries())) {
            fill(theirs);
        }
        assertThat(ours).hasSameBinaryContentAs(same);
    }

    @ParameterizedTest
    @EnumSource
    void weFindWhatApacheIndexed(Release release) throws Exception {
        try (MessageStore store = open(INDEX.disabled())) {
            fill(store);
        }
        Path file = directory.resolve("index").resolve("20260101000000000");
        try (TheirIndexFile theirs = new TheirIndexFile(release, file, INDEX.hashSlots(), INDEX.fileEntries())) {
            fill(theirs);
        }
        byte[] before = Files.readAllBytes(file);
        try (MessageStore store = open(INDEX)) {
            assertThat(store.report()).isEmpty();
            assertThat(found(store, "größe")).isEqualTo(offsets(1, 0));
            assertThat(found(store, "k3")).isEqualTo(offsets(7, 3));
            assertThat(found(store, "u5")).isEqualTo(offsets(1000, 5));
        }
        assertThat(files()).containsExactly(file);
        assertThat(Files.readAllBytes(file)).as("it was not built again").isEqualTo(before);
    }

    private static List<Long> found(MessageStore store, String key) {
        return store.find(KeyQuery.of("Topic", key, 1000)).messages().stream()
                .map(MessageRecord::physicalOffset)
                .toList();
    }
}
