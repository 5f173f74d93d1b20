package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicDeletionTest {
    @TempDir
    private Path directory;

    @Test
    void noCrashBringsADeletedTopicBack() throws Exception {
        Path crashed = directory.resolve("crashed");
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory.resolve("live")))) {
            store.append(StoreRig.message("Gone", 1, "old"), true).get();
            store.append(StoreRig.message("Stays", 0, "kept"), true).get();

            store.deleteQueues("Gone", () -> {});

            assertThat(store.topics()).containsExactly("Stays");
            StoreRig.copy(directory.resolve("live"), crashed);
        }
        try (MessageStore store = StoreRig.open(StoreRig.settings(crashed))) {
            assertThat(store.topics()).containsExactly("Stays");
            assertThat(StoreRig.bodies(store, "Stays", 0)).containsExactly("kept");
            assertThat(store.append(StoreRig.message("Gone", 1, "new"), true)
                            .get()
                            .queueOffset())
                    .isZero();
            assertThat(StoreRig.bodies(store, "Gone", 1)).containsExactly("new");
        }
    }

    @Test
    void failedDeletionSucceedsWhenRepeated() throws Exception {
        Path live = Files.createDirectory(directory.resolve("live"));
        Path crashed = directory.resolve("crashed");
        FaultyDisk disk = new FaultyDisk(live);
        try (MessageStore store = StoreRig.open(StoreRig.settings(disk.root()))) {
            store.append(StoreRig.message("Gone", 1, "old"), true).get();
            assertThat(store.checkpoint()).isTrue();
            store.append(StoreRig.message("Stays", 0, "kept"), true).get();
            disk.setFailing(true);
            assertThatThrownBy(() -> store.deleteQueues("Gone", () -> {})).hasMessageContaining("may bring them back");
            disk.setFailing(false);

            store.deleteQueues("Gone", () -> {});

            StoreRig.copy(live, crashed);
        }
        try (MessageStore store = StoreRig.open(StoreRig.settings(crashed))) {
            assertThat(store.topics()).containsExactly("Stays");
        }
    }

    @Test
    void messagesAfterALostLogTailBelongToTheNewTopic() throws Exception {
        StoreSettings settings = StoreRig.settings(directory.resolve("live"));
        try (MessageStore store = StoreRig.open(settings)) {
            send(store, "kept", 1);
        }
        Manifest manifest = new Manifest(settings.root(), FileOps.system());
        manifest.read(new ArrayList<>());
        // As when the topic was deleted at an offset that the log did not keep.
        manifest.persistTopicStarts(Map.of("T", 1_000_000L));
        Path crashed = directory.resolve("crashed");
        try (MessageStore store = StoreRig.open(settings)) {
            send(store, "new", 3);
            assertThat(byTag(store, "new")).hasSize(3);
            StoreRig.copy(settings.root(), crashed);
        }
        try (MessageStore store = StoreRig.open(StoreRig.settings(crashed))) {
            assertThat(StoreRig.bodies(store, "T", 0)).endsWith("new0", "new1", "new2");
        }
    }

    @Test
    void unknownFileDoesNotKeepTheQueuesOfADeletedTopic() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        try (MessageStore store = StoreRig.open(settings)) {
            for (int queue = 0; queue < 3; queue++) {
                store.append(StoreRig.message("T", queue, "x"), true).get();
            }
            assertThat(store.checkpoint()).isTrue();
            Path note = Files.createFile(directory.resolve("consumequeue/T/0/note"));
            store.deleteQueues("T", () -> {});
            try (Stream<Path> left = Files.walk(directory.resolve("consumequeue"))) {
                assertThat(left.filter(Files::isRegularFile)).containsExactly(note);
            }
        }
    }

    private static void send(MessageStore store, String what, int messages) throws Exception {
        for (int i = 0; i < messages; i++) {
            store.append(StoreRig.message("T", 0, what + i, what), true).get();
        }
    }

    /** Fills the first segment, so that the old topic's last messages are in the same segment as the new topic's. */
    private static void fillSegment(MessageStore store) throws Exception {
        while (store.logEnd() < StoreRig.SEGMENT) {
            store.append(StoreRig.message("other", 0, "x".repeat(5_000)), true).get();
        }
    }

    private static List<String> byTag(MessageStore store, String tag) {
        return store.find(new KeyQuery("T", tag, true, 100, 0, Long.MAX_VALUE)).messages().stream()
                .map(StoreRig::body)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void topicRecreatedDuringItsDeletionHasOnlyItsOwnMessages(boolean opened) throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        try (MessageStore store = StoreRig.open(settings)) {
            send(store, "old", 3 * StoreRig.ENTRIES);
        }
        try (MessageStore store = StoreRig.open(settings)) {
            if (opened) {
                assertThat(store.maxOffset("T", 0)).isEqualTo(3 * StoreRig.ENTRIES);
            }
            store.deleteQueues("T", () -> {
                try {
                    send(store, "new", 2);
                    assertThat(store.checkpoint()).isTrue();
                    send(store, "newer", 2);
                } catch (Exception failure) {
                    throw new AssertionError(failure);
                }
            });
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("new0", "new1", "newer0", "newer1");
        }
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("new0", "new1", "newer0", "newer1");
        }
    }

    @Test
    void recreatedTopicHasNoMessagesOfTheOldOne() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        try (MessageStore store = StoreRig.open(settings)) {
            send(store, "old", 20);
            store.deleteQueues("T", () -> {});
            send(store, "new", 3);
            assertThat(byTag(store, "old")).isEmpty();
            assertThat(byTag(store, "new")).containsExactly("new0", "new1", "new2");
        }
        // The queue is rebuilt from the log, which still has the old messages.
        Files.delete(directory.resolve("consumequeue/T/0/00000000000000000000"));
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("new0", "new1", "new2");
            assertThat(byTag(store, "old")).isEmpty();
        }
    }

    @Test
    void corruptMessageOfADeletedTopicRestoresNoQueue() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        try (MessageStore store = StoreRig.open(settings)) {
            send(store, "old", 20);
            long corrupt = store.entries("T", 0, 10, 1).get(0).physicalOffset();
            store.append(StoreRig.message("other", 0, "x"), true).get();
            store.deleteQueues("T", () -> {});
            try (FileChannel log =
                    FileChannel.open(settings.commitLog().resolve(Segment.name(0)), StandardOpenOption.WRITE)) {
                log.write(ByteBuffer.wrap(new byte[] {1, 2}), corrupt + 88);
            }
        }
        Files.delete(directory.resolve("consumequeue/other/0/00000000000000000000"));
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.report()).anySatisfy(line -> assertThat(line).contains("corrupt from offset"));
            assertThat(StoreRig.bodies(store, "other", 0)).containsExactly("x");
            assertThat(store.topics()).containsExactly("other");
        }
    }

    /** Makes the directory look like Apache RocketMQ's: it has neither our part of the checkpoint nor our manifest. */
    private void markAsApacheStore() throws IOException {
        // So that crash recovery scans only the last segment.
        long later = Clock.system().wallMillis() + 60_000;
        byte[] times = ByteBuffer.allocate(4096)
                .putLong(later)
                .putLong(later)
                .putLong(later)
                .array();
        Files.write(directory.resolve("checkpoint"), times);
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.filter(
                            path -> String.valueOf(path.getFileName()).startsWith("queues"))
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    /** Leaves a topic that was deleted and has received ten messages since. */
    private void createApacheStoreWithARecreatedTopic(StoreSettings settings) throws Exception {
        try (MessageStore store = StoreRig.open(settings)) {
            send(store, "old", 30);
            fillSegment(store);
            send(store, "old", 20);
            store.deleteQueues("T", () -> {});
            send(store, "new", 10);
        }
        markAsApacheStore();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void apacheStoreRestoresNoDeletedTopic(boolean crashed) throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        createApacheStoreWithARecreatedTopic(settings);
        if (crashed) {
            Files.createFile(directory.resolve("abort"));
        }
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.maxOffset("T", 0)).isEqualTo(10);
            assertThat(StoreRig.bodies(store, "T", 0)).hasSize(10).startsWith("new0");
            store.deleteQueues("T", () -> {});
        }
        markAsApacheStore();
        if (!crashed) {
            try (MessageStore store = StoreRig.open(settings)) {
                assertThat(store.topics()).containsExactly("other");
            }
        }
    }

    @Test
    void recreatedTopicIsFoundWhenAllQueuesAreLost() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        createApacheStoreWithARecreatedTopic(settings);
        // The first messages of the old topic are gone, so its last ones look like the start of the queue.
        Files.delete(settings.commitLog().resolve(Segment.name(0)));
        Files.move(directory.resolve("consumequeue"), directory.resolve("lost"));
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(StoreRig.bodies(store, "T", 0)).hasSize(10).startsWith("new0");
        }
    }

    @Test
    void deletingAnUnknownNameDeletesNothing() throws Exception {
        Files.writeString(directory.resolve("precious"), "x");
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory.resolve("live")))) {
            store.append(StoreRig.message("T", 0, "kept"), true).get();

            store.deleteQueues("../../precious", () -> {});
            store.deleteQueues("..", () -> {});
            store.deleteQueues("none", () -> {});

            assertThat(directory.resolve("precious")).exists();
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("kept");
        }
    }

    @Test
    void entriesAreShownAsTheQueueHasThem() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            Appended first =
                    store.append(StoreRig.message("T", 0, "a", "x"), true).get();
            Appended second =
                    store.append(StoreRig.message("T", 0, "b", "y"), true).get();
            store.append(StoreRig.message("T", 0, "c", "x"), true).get();

            List<QueueEntry> entries = store.entries("T", 0, -5, 2);

            assertThat(entries).extracting(QueueEntry::offset).containsExactly(0L, 1L);
            assertThat(entries)
                    .extracting(QueueEntry::physicalOffset)
                    .containsExactly(first.physicalOffset(0), second.physicalOffset(0));
            assertThat(entries.get(0).size()).isEqualTo(second.physicalOffset(0) - first.physicalOffset(0));
            assertThat(entries).extracting(QueueEntry::tagsCode).containsExactly((long) "x".hashCode(), (long)
                    "y".hashCode());
            assertThat(store.entries("T", 0, 2, 10)).hasSize(1);
            assertThat(store.entries("T", 0, 3, 10)).isEmpty();
            assertThat(store.entries("T", 0, Long.MAX_VALUE, 10)).isEmpty();
            assertThat(store.entries("T", 0, 0, -1)).isEmpty();
            assertThat(store.entries("none", 0, 0, 10)).isEmpty();
        }
    }
}
