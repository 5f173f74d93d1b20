package io.pharos.broker.send.timer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.remoting.LogLimiter;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.SCALED)
class TimerQueueTest {
    private static final int BUFFER_BYTES = 4_096;

    @TempDir
    Path root;

    private final Deque<Runnable> merges = new ArrayDeque<>();
    private final List<TimerQueue> opened = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (TimerQueue queue : opened) {
            queue.close();
        }
    }

    private TimerQueue open(String name, long bufferBytes, byte @Nullable [] snapshot) throws IOException {
        TimerQueue queue = new TimerQueue(
                root.resolve(name),
                bufferBytes,
                merges::add,
                new LogLimiter(new ManualClock(), "test", Duration.ofSeconds(1), 10));
        opened.add(queue);
        queue.restore(snapshot == null ? null : input(snapshot));
        return queue;
    }

    private static Decoder input(byte[] bytes) {
        return new Decoder(new ByteArrayInputStream(bytes));
    }

    private static byte[] store(TimerQueue queue) throws IOException {
        StateComponent.Snapshot snapshot = queue.snapshot(new byte[0]);
        byte[] bytes = snapshot.encode();
        snapshot.stored();
        return bytes;
    }

    private static byte[] payload(TimerKey key) {
        return ("timer " + key.id() + ";")
                .repeat(key.id() % 101 == 0 ? 4_000 : 20)
                .getBytes(UTF_8);
    }

    /** The keys of the intact timers. */
    private static List<TimerKey> keys(TimerQueue queue, TimerKey from) throws IOException {
        List<TimerKey> keys = new ArrayList<>();
        TimerMerge merge = queue.from(from);
        for (TimerEntry entry = merge.next(); entry != null; entry = merge.next()) {
            if (Arrays.equals(entry.payload(), payload(entry.key()))) {
                keys.add(entry.key());
            }
        }
        return keys;
    }

    /** Operations interleave with merges, snapshots and crashes. After a crash, the log is replayed. */
    @Test
    void behavesLikeASortedSet() throws IOException {
        for (long seed : Soak.seeds(3, 100).toArray()) {
            merges.clear();
            runModel(seed);
        }
    }

    private void runModel(long seed) throws IOException {
        Random random = new Random(seed);
        NavigableSet<TimerKey> model = new TreeSet<>();
        List<Consumer<TimerQueue>> log = new ArrayList<>();
        TimerQueue queue = open("q" + seed, BUFFER_BYTES, null);
        byte[] snapshot = store(queue);
        for (int step = 0; step < 4_000; step++) {
            int choice = random.nextInt(1_000);
            TimerKey fresh = new TimerKey(step / 10 + random.nextInt(200), step);
            TimerKey victim = choice < 850 ? model.ceiling(TimerKey.FIRST) : model.ceiling(fresh);
            if (choice < 620 || victim == null) {
                model.add(fresh);
                log.add(target -> target.add(fresh, payload(fresh)));
                queue.add(fresh, payload(fresh));
            } else if (choice < 950) {
                model.remove(victim);
                log.add(target -> target.remove(victim));
                queue.remove(victim);
                TimerEntry gone = queue.find(victim);
                assertThat(gone == null || gone.isTombstone()).isTrue();
            } else if (choice < 980) {
                Optional.ofNullable(merges.poll()).ifPresent(Runnable::run);
            } else if (choice < 990) {
                assertThat(keys(queue, fresh)).as("seed %d", seed).isEqualTo(List.copyOf(model.tailSet(fresh)));
            } else if (choice < 997) {
                snapshot = store(queue);
                log.clear();
            } else {
                queue.restore(input(snapshot));
                log.forEach(operation -> operation.accept(queue));
            }
        }
        assertThat(keys(queue, TimerKey.FIRST)).as("seed %d", seed).isEqualTo(List.copyOf(model));
        model.forEach(queue::remove);
        runMerges();
        assertThat(queue.isEmpty()).isTrue();
        store(queue);
        store(queue);
        assertThat(FileOps.system().list(root.resolve("q" + seed))).isEmpty();
    }

    private void runMerges() {
        while (!merges.isEmpty()) {
            merges.remove().run();
        }
    }

    private static List<TimerKey> fill(TimerQueue queue, int count) {
        List<TimerKey> keys = IntStream.rangeClosed(1, count)
                .mapToObj(id -> new TimerKey(id, id))
                .toList();
        keys.forEach(key -> queue.add(key, payload(key)));
        return keys;
    }

    @Test
    void mergesKeepTheNumberOfFilesLow() throws IOException {
        TimerQueue queue = open("q", BUFFER_BYTES, null);
        List<TimerKey> keys = fill(queue, 1_000);
        int before = FileOps.system().list(root.resolve("q")).size();
        runMerges();
        store(queue);
        store(queue);

        assertThat(FileOps.system().list(root.resolve("q"))).hasSizeLessThan(before / 3);
        assertThat(keys(queue, TimerKey.FIRST)).isEqualTo(keys);
    }

    @Test
    void aCorruptByteLosesAtMostOneTimer() throws IOException {
        TimerQueue first = open("q", 1 << 20, null);
        List<TimerKey> keys = fill(first, 400);
        byte[] snapshot = store(first);
        Path file = FileOps.system().list(root.resolve("q")).get(0);
        byte[] intact = Files.readAllBytes(file);
        Random random = new Random(1);
        for (int round = 0; round < 150; round++) {
            byte[] corrupt = intact.clone();
            // The first header, the index, and anywhere.
            int position = round < 30 ? round : round < 60 ? intact.length - 1 - round : random.nextInt(intact.length);
            corrupt[position] ^= (byte) (1 << random.nextInt(8));
            Files.write(file, corrupt);
            first.restore(input(snapshot));

            assertThat(keys(first, TimerKey.FIRST))
                    .as("byte %d", position)
                    .isSorted()
                    .hasSizeGreaterThanOrEqualTo(keys.size() - 1);
            assertThat(keys(first, keys.get(300))).hasSizeBetween(99, 100);
        }
    }

    @Test
    void anotherReplicaInstallsAnExport() throws IOException {
        TimerQueue source = open("source", BUFFER_BYTES, null);
        List<TimerKey> keys = new ArrayList<>(fill(source, 200));
        source.remove(keys.remove(0));
        source.remove(keys.remove(150));
        Path transfer = Files.createDirectory(root.resolve("transfer"));
        byte[] exported = source.export(new byte[0], transfer).encode();
        TimerQueue target = open("target", BUFFER_BYTES, null);
        fill(target, 50);

        target.install(input(exported), transfer);
        runMerges();

        assertThat(keys(target, TimerKey.FIRST)).isEqualTo(keys);
        assertThat(keys(source, TimerKey.FIRST)).isEqualTo(keys);
    }

    @Test
    void timersStayInMemoryWhileFilesCannotBeWritten() throws IOException {
        TimerQueue queue = open("q", BUFFER_BYTES, null);
        Path obstacle = Files.createFile(root.resolve("q"));
        List<TimerKey> keys = fill(queue, 100);
        assertThat(queue.isBacklogged()).isTrue();

        Files.delete(obstacle);
        queue.maintain();

        assertThat(queue.isBacklogged()).isFalse();
        assertThat(keys(queue, TimerKey.FIRST)).isEqualTo(keys);
    }
}
