package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.RecordEncoder;
import io.pharos.store.log.Segment;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Simulates repeated power failures at random instants. Any unflushed data may be lost. */
@Tag(Tags.SCALED)
class PowerLossTest {
    private static final Logger LOG = LoggerFactory.getLogger(PowerLossTest.class);
    private static final int DIRECTORIES = Soak.count(12, 1_500);
    private static final int LOSSES = 4;
    private static final int STEPS = 120;

    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void acknowledgedMessagesSurvivePowerFailures(boolean syncFlush) throws Exception {
        long first = Soak.seed();
        int acknowledged = 0;
        for (long seed = first; seed < first + DIRECTORIES; seed++) {
            try {
                acknowledged += new Scenario(seed, syncFlush).run();
            } catch (AssertionError | Exception failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
        LOG.info(
                "lost power and opened again syncFlush=[{}] losses=[{}] promised=[{}] lost=[0] torn=[0]",
                syncFlush,
                DIRECTORIES * LOSSES,
                acknowledged);
    }

    @Test
    void unflushedEntriesOfAKilledProcessAreFlushedBeforeACheckpoint() throws Exception {
        for (int seed = 0; seed < DIRECTORIES; seed++) {
            FaultyDisk disk = new FaultyDisk(Files.createDirectory(root.resolve("killed-" + seed)));
            // So many that the disk may have the last entries without the first.
            int messages = 300;
            StoreSettings settings = StoreRig.settings(disk.root()).withSizes(StoreRig.SEGMENT, 2 * messages);
            writeAndDie(settings, messages);
            Path topic = settings.queueDirectory().resolve("T");
            for (Path directory : List.of(disk.root(), settings.queueDirectory(), topic, topic.resolve("0"))) {
                FileOps.system().syncFolder(directory);
            }
            Path left = root.resolve("killed-left-" + seed);
            try (MessageStore store = StoreRig.open(settings)) {
                assertThat(store.checkpoint()).isTrue();
                disk.losePower(new SplittableRandom(seed), left);
            }
            try (MessageStore store =
                    StoreRig.open(StoreRig.settings(left).withSizes(StoreRig.SEGMENT, 2 * messages))) {
                assertThat(StoreRig.bodies(store, "T", 0)).as("seed %d", seed).hasSize(messages);
            }
        }
    }

    /** Leaves flushed messages whose queue entries are written but not flushed. */
    private static void writeAndDie(StoreSettings settings, int messages) throws Exception {
        StoreLoader.Opened opened = new StoreLoader(settings.layout(), false).open();
        LogWriter writer = new LogWriter(opened, settings, Clock.system(), (topic, queue, next) -> {});
        for (int number = 0; number < messages; number++) {
            RecordEncoder encoder =
                    RecordEncoder.of(StoreRig.message("T", 0, "" + number), StoreRig.BROKER, settings.delays());
            writer.append(PendingRecords.of(List.of(encoder)), false).join();
        }
        opened.log().segments()[0].sync();
        opened.queues().write(opened.log().end());
        opened.queues().close();
        opened.log().close();
    }

    @Test
    void writtenTableSurvivesAPowerFailure() throws Exception {
        for (int seed = 0; seed < DIRECTORIES; seed++) {
            FaultyDisk disk = new FaultyDisk(Files.createDirectory(root.resolve("table-" + seed)));
            GenerationalFile table = table(disk.root());
            table.write(new byte[] {1});
            table.write(new byte[] {2, 2});
            Path left = root.resolve("table-left-" + seed);
            disk.losePower(new SplittableRandom(seed), left);
            assertThat(table(left).load().content()).as("seed %d", seed).contains(new byte[] {2, 2});
        }
    }

    private static GenerationalFile table(Path directory) {
        return GenerationalFile.plain(
                directory.resolve("topics.json"), 3, content -> content.length > 0, FileOps.system());
    }

    @Test
    void aNewQueueLacksNoneOfItsFilesBeforeTheFirstCheckpoint() throws Exception {
        int messages = 3 * StoreRig.ENTRIES;
        for (int seed = 0; seed < DIRECTORIES; seed++) {
            FaultyDisk disk = new FaultyDisk(Files.createDirectory(root.resolve("new-" + seed)));
            StoreSettings settings = StoreRig.settings(disk.root());
            writeAndDie(settings, messages);
            // The queue's directory has reached the disk on its own; its content may be in any state.
            Path topic = settings.queueDirectory().resolve("T");
            for (Path directory : List.of(disk.root(), settings.queueDirectory(), topic)) {
                FileOps.system().syncFolder(directory);
            }
            Path left = root.resolve("new-left-" + seed);
            disk.losePower(new SplittableRandom(seed), left);
            try (MessageStore store = StoreRig.open(StoreRig.settings(left))) {
                assertThat(StoreRig.bodies(store, "T", 0)).as("seed %d", seed).hasSize(messages);
            }
        }
    }

    @Test
    void interruptedLogTruncationLeavesNoGap() throws Exception {
        StoreSettings settings = StoreRig.settings(root.resolve("long"));
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(StoreRig.message("T", 0, "x"), true).get();
        }
        for (long number = 1; number < 5; number++) {
            Files.write(
                    settings.commitLog().resolve(Segment.name(number * StoreRig.SEGMENT)), new byte[StoreRig.SEGMENT]);
        }
        for (int seed = 0; seed < 40; seed++) {
            Path cut = root.resolve("cut-" + seed);
            StoreRig.copy(settings.root(), cut);
            FaultyDisk disk = new FaultyDisk(cut);
            StoreLoader.Opened opened =
                    new StoreLoader(StoreRig.settings(disk.root()).layout(), true).open();
            Path left = root.resolve("cut-left-" + seed);
            disk.losePower(new SplittableRandom(seed), left);
            opened.queues().close();
            opened.log().close();
            try (MessageStore store = StoreRig.open(StoreRig.settings(left))) {
                assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("x");
            }
        }
    }

    /** One store directory through several power failures. */
    private final class Scenario {
        private final SplittableRandom random;
        private final boolean syncFlush;
        private final AckLedger ledger = new AckLedger();
        private final long seed;

        /** Stored, but not yet recorded as acknowledged. */
        private final List<CompletableFuture<Appended>> open = new ArrayList<>();

        private final List<Long> numbers = new ArrayList<>();
        private long number;

        Scenario(long seed, boolean syncFlush) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.syncFlush = syncFlush;
        }

        /** Returns the number of acknowledged messages. */
        int run() throws Exception {
            Path directory = Files.createDirectory(root.resolve(seed + "-0"));
            for (int loss = 1; loss <= LOSSES; loss++) {
                FaultyDisk disk = new FaultyDisk(directory);
                Path left = root.resolve(seed + "-" + loss);
                try (MessageStore store =
                        StoreRig.open(StoreRig.settings(disk.root()).withSyncFlush(syncFlush))) {
                    ledger.checkAcknowledged(store);
                    ledger.checkKeys(store);
                    int steps = random.nextInt(STEPS);
                    for (int step = 0; step < steps; step++) {
                        step(store);
                    }
                    recordAcknowledged();
                    disk.losePower(random, left);
                }
                open.clear();
                numbers.clear();
                directory = left;
            }
            try (MessageStore store = StoreRig.open(StoreRig.settings(directory).withSyncFlush(syncFlush))) {
                ledger.checkAcknowledged(store);
                ledger.checkKeys(store);
            }
            return ledger.size();
        }

        private void step(MessageStore store) throws IOException {
            switch (random.nextInt(syncFlush ? 20 : 10)) {
                case 0 -> {
                    List<CompletableFuture<Appended>> before = List.copyOf(open);
                    boolean isFull = random.nextBoolean();
                    assertThat(isFull ? store.checkpoint() : store.checkpoint(random::nextBoolean))
                            .isTrue();
                    if (!syncFlush) {
                        keep(before.size());
                    }
                }
                case 1 -> recordAcknowledged();
                default -> {
                    open.add(store.append(NumberedMessage.message(number), true));
                    numbers.add(number++);
                }
            }
        }

        /** Under synchronous flush, every completed append is acknowledged as durable. */
        private void recordAcknowledged() {
            int done = 0;
            while (syncFlush && done < open.size() && open.get(done).isDone()) {
                done++;
            }
            keep(done);
        }

        private void keep(int count) {
            for (int i = 0; i < count; i++) {
                ledger.acknowledged(numbers.get(i), open.get(i).join().queueOffset());
            }
            open.subList(0, count).clear();
            numbers.subList(0, count).clear();
        }
    }
}
