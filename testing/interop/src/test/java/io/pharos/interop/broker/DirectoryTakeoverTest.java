package io.pharos.interop.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.interop.peer.ApacheStore;
import io.pharos.interop.peer.Lab;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Found;
import io.pharos.store.KeyIndexSettings;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.store.TagFilter;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pharos and Apache RocketMQ take over each other's store directory, after a clean stop or a kill. */
@Tag(Tags.INTEGRATION)
class DirectoryTakeoverTest {
    private static final Host HOST = Host.parse("127.0.0.1:10911");
    private static final int SEGMENT = 1 << 20;
    private static final int ENTRIES = 1_000;
    private static final int ENTRY_BYTES = 20;
    private static final int QUEUES = 2;
    private static final int COUNT = 3_000;

    /** Matches the lab's configuration of Apache RocketMQ. */
    private static final KeyIndexSettings INDEX = new KeyIndexSettings(true, 1_000, 4_000);

    private static Lab lab;

    @TempDir
    private Path root;

    @BeforeAll
    static void open() {
        lab = new Lab(DirectoryTakeoverTest.class);
    }

    @AfterAll
    static void close() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachStoreResumesWhereTheOtherStopped(boolean properly) throws Exception {
        Path directory = root.resolve("store");
        ApacheStore theirs = lab.store(directory, SEGMENT, ENTRIES * ENTRY_BYTES);
        for (int queue = 0; queue < QUEUES; queue++) {
            assertThat(theirs.write("T", queue, 0, COUNT)).isEqualTo(COUNT - 1);
        }
        end(theirs, properly);

        StoreSettings settings =
                StoreSettings.in(directory, HOST).withSizes(SEGMENT, ENTRIES).withKeyIndex(INDEX);
        try (MessageStore ours = open(settings)) {
            assertThat(ours.report()).isEmpty();
            for (int queue = 0; queue < QUEUES; queue++) {
                assertThat(read(ours, queue)).isEqualTo(numbers(COUNT));
                for (int number = COUNT; number < 2 * COUNT; number++) {
                    assertThat(ours.append(message(queue, number), true).get().queueOffset())
                            .isEqualTo(number);
                }
            }
        }

        ApacheStore again = lab.store(directory, SEGMENT, ENTRIES * ENTRY_BYTES);
        for (int queue = 0; queue < QUEUES; queue++) {
            assertThat(again.read("T", queue)).isEqualTo(numbers(2 * COUNT));
            assertThat(again.write("T", queue, 2 * COUNT, COUNT)).isEqualTo(3 * COUNT - 1);
        }
        end(again, properly);

        StoreSettings last =
                StoreSettings.in(directory, HOST).withSizes(SEGMENT, ENTRIES).withKeyIndex(INDEX);
        try (MessageStore ours = open(last)) {
            for (int queue = 0; queue < QUEUES; queue++) {
                assertThat(read(ours, queue)).isEqualTo(numbers(3 * COUNT));
            }
        }
    }

    @Test
    void apacheResumesAStoreOfAKilledPharos() throws Exception {
        StoreSettings settings = StoreSettings.in(root.resolve("living"), HOST)
                .withSizes(SEGMENT, ENTRIES)
                .withKeyIndex(INDEX);
        Path killed = root.resolve("killed");
        write(settings, 0, COUNT);
        // The checkpoint of that stop is inside a segment, and the consume queue files lack the following messages.
        try (MessageStore ours = open(settings)) {
            write(ours, COUNT, 4 * COUNT);
            assertThat(ours.logEnd()).isGreaterThan(2 * SEGMENT);
            copy(settings.root(), killed);
        }

        ApacheStore theirs = lab.store(killed, SEGMENT, ENTRIES * ENTRY_BYTES);
        for (int queue = 0; queue < QUEUES; queue++) {
            assertThat(theirs.read("T", queue)).isEqualTo(numbers(4 * COUNT));
            assertThat(theirs.write("T", queue, 4 * COUNT, 1)).isEqualTo(4 * COUNT);
        }
        theirs.stop();
    }

    private static void write(StoreSettings settings, int from, int to) throws Exception {
        try (MessageStore ours = open(settings)) {
            write(ours, from, to);
        }
    }

    private static void write(MessageStore store, int from, int to) throws Exception {
        for (int number = from; number < to; number++) {
            for (int queue = 0; queue < QUEUES; queue++) {
                assertThat(store.append(message(queue, number), true).get().queueOffset())
                        .isEqualTo(number);
            }
        }
    }

    /** Copies a live store as a kill would leave it: the checkpoint is no newer than the other files. */
    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        Files.copy(from.resolve("checkpoint"), to.resolve("checkpoint"));
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path copy = to.resolve(from.relativize(file));
                if (!Files.exists(copy)) {
                    Files.copy(file, copy);
                }
            }
        }
    }

    private static void end(ApacheStore store, boolean properly) {
        if (properly) {
            store.stop();
        } else {
            store.kill();
        }
    }

    private static MessageStore open(StoreSettings settings) throws IOException {
        return MessageStore.open(settings, ReadLimits.DEFAULT, 1L << 30, Clock.system(), (topic, queue, next) -> {});
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private static Message message(int queue, int number) {
        return new Message(
                "T",
                queue,
                0,
                0,
                1_000,
                HOST,
                0,
                0,
                "",
                ByteBuffer.wrap(Integer.toString(number).getBytes(UTF_8)));
    }

    private static List<Integer> read(MessageStore store, int queue) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        long offset = store.minOffset("T", queue);
        while (offset < store.maxOffset("T", queue)) {
            Found found = store.read("T", queue, offset, 32, 1 << 20, TagFilter.ALL);
            for (ByteBuffer buffer : found.buffers()) {
                MessageRecord record = MessageRecord.at(buffer, 0, buffer.limit());
                for (int at = 0; record != null; record = MessageRecord.at(buffer, at, buffer.limit())) {
                    numbers.add(Integer.valueOf(UTF_8.decode(record.body()).toString()));
                    at += record.size();
                }
            }
            offset = found.next();
            found.release();
        }
        return numbers;
    }
}
