package io.pharos.broker.send.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.remoting.LogLimiter;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameIndexTest {
    private static final long BUFFER_BYTES = 4_096;

    @TempDir
    Path root;

    private final List<Runnable> merges = new ArrayList<>();

    private NameIndex open(String directory) {
        return new NameIndex(
                root.resolve(directory),
                BUFFER_BYTES,
                merges::add,
                new LogLimiter(new ManualClock(), "test", Duration.ofSeconds(1), 10));
    }

    private void merge() {
        while (!merges.isEmpty()) {
            merges.remove(0).run();
        }
    }

    private static Decoder store(NameIndex index, @Nullable Path target) throws IOException {
        StateComponent.Snapshot snapshot = index.after(() -> new byte[0], target);
        Decoder bytes = new Decoder(ByteBuffer.wrap(snapshot.encode()));
        snapshot.stored();
        return bytes;
    }

    private static NameIndex.Digest digest(NameIndex index, int name) {
        return index.digest(new TimerName("T", "n" + name));
    }

    @Test
    void behavesLikeAMapThroughMergesRestartsAndCopiesAndItsFilesStayBounded() throws IOException {
        Random random = new Random(1);
        Map<Integer, NameIndex.Named> model = new HashMap<>();
        try (NameIndex index = open("own");
                NameIndex copy = open("copy")) {
            index.restore(null, false);
            for (int id = 1; id <= 30_000; id++) {
                int name = random.nextInt(1_000);
                NameIndex.Named known = index.find(digest(index, name));
                assertThat(known).isEqualTo(model.remove(name));
                if (known != null) {
                    index.remove(digest(index, name), known);
                }
                if (random.nextBoolean()) {
                    NameIndex.Named timer = new NameIndex.Named(new TimerKey(random.nextInt(100), id), id);
                    index.add(digest(index, name), timer);
                    model.put(name, timer);
                }
                if (id % 97 == 0) {
                    merge();
                }
                if (id % 500 == 0) {
                    Decoder snapshot = store(index, null);
                    if (id % 3_500 == 0) {
                        index.restore(snapshot, true);
                    }
                }
            }
            Path export = Files.createDirectory(root.resolve("export"));
            Decoder exported = store(index, export);
            copy.takeFiles(export);
            copy.restore(exported, true);
            assertThat(copy.size()).isEqualTo(model.size());
            for (int name = 0; name < 1_000; name++) {
                assertThat(copy.find(digest(copy, name))).isEqualTo(model.get(name));
            }
            for (Map.Entry<Integer, NameIndex.Named> entry : model.entrySet()) {
                index.remove(digest(index, entry.getKey()), entry.getValue());
            }
            for (int i = 0; i < 4; i++) {
                store(index, null);
                merge();
            }
            assertThat(FileOps.system().list(root.resolve("own"))).isEmpty();
        }
    }

    @Test
    void corruptFilterHidesNoName() throws IOException {
        try (NameIndex index = open("own")) {
            index.restore(null, false);
            NameIndex.Named timer = new NameIndex.Named(new TimerKey(5, 7), 1);
            index.add(digest(index, 1), timer);
            Decoder snapshot = store(index, null);
            Path file = FileOps.system().list(root.resolve("own")).get(0);
            byte[] bytes = Files.readAllBytes(file);
            Arrays.fill(bytes, bytes.length - 12, bytes.length - 4, (byte) 0);
            Files.write(file, bytes);

            index.restore(snapshot, true);
            assertThat(index.find(digest(index, 1))).isEqualTo(timer);
        }
    }
}
