package io.pharos.broker.state.offset;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MasterLog;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loops that many threads run at once; each round is a fresh chance for a race. */
@Tag(Tags.SCALED)
class OffsetsRaceTest {
    private static final Path FILE = Path.of("/store/config/consumerOffset.json");
    private static final int THREADS = 8;
    private static final int ROUNDS = 300;

    /** Rounds that flush the commit log or restart. */
    private static final int FLUSHED_ROUNDS = Soak.count(20, ROUNDS);

    private final ExecutorService pool = Executors.newFixedThreadPool(THREADS);
    private final MemoryFileOps files = new MemoryFileOps();
    private final FakeQueues queues = new FakeQueues();

    @TempDir
    private Path directory;

    private MasterLog log;
    private Offsets offsets;

    @BeforeEach
    void open() throws Exception {
        for (int queueId = 0; queueId < THREADS; queueId++) {
            queues.queue("T", queueId, 0, 1_000_000);
        }
        log = new MasterLog(directory, new ManualClock());
        restart();
    }

    private Offsets restart() throws IOException {
        offsets = log.start(() -> log.openOffsets(FILE, files, queues, Long.MAX_VALUE));
        return offsets;
    }

    @AfterEach
    void stop() throws Exception {
        pool.shutdownNow();
        assertThat(pool.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
        log.close();
    }

    @Test
    void firstCommitsOfAGroupFromManyConnectionsAreAllKept() throws Exception {
        CyclicBarrier start = new CyclicBarrier(THREADS);
        List<Callable<Void>> members = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            int queueId = i;
            members.add(() -> {
                for (int round = 0; round < ROUNDS; round++) {
                    start.await(60, TimeUnit.SECONDS);
                    offsets.commit("G" + round, "T", queueId, queueId + 1);
                }
                return null;
            });
        }
        runAll(members);
        for (int round = 0; round < ROUNDS; round++) {
            assertThat(offsets.of("G" + round, "T")).hasSize(THREADS);
        }
        offsets.note();
        assertThat(restart().all().offsets()).hasSize(ROUNDS);
    }

    @Test
    void theHighestOfManyCommitsStays() throws Exception {
        List<Callable<Void>> members = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            int start = i;
            members.add(() -> {
                for (int offset = start; offset < ROUNDS * THREADS; offset += THREADS) {
                    offsets.commit("G", "T", 0, offset);
                    assertThat(offsets.find("G", "T", 0).orElse(-1)).isGreaterThanOrEqualTo(offset);
                }
                return null;
            });
        }
        runAll(members);
        assertThat(offsets.find("G", "T", 0)).hasValue(ROUNDS * THREADS - 1);
    }

    @Test
    void commitDuringAFileWriteIsInTheNextFile() throws Exception {
        keepsWhatIsCommittedDuring(() -> offsets.persist());
    }

    @Test
    void commitWhileChangesAreLoggedIsLoggedNext() throws Exception {
        keepsWhatIsCommittedDuring(() -> offsets.note());
    }

    /** Checks after each round, because a missed change would still reach the file with the next one. */
    private void keepsWhatIsCommittedDuring(Runnable storing) throws Exception {
        for (int round = 1; round <= FLUSHED_ROUNDS; round++) {
            long offset = round;
            CountDownLatch committing = new CountDownLatch(THREADS - 1);
            List<Callable<Void>> tasks = new ArrayList<>();
            tasks.add(() -> {
                while (committing.getCount() > 0) {
                    storing.run();
                }
                return null;
            });
            for (int i = 0; i < THREADS - 1; i++) {
                int queueId = i;
                tasks.add(() -> {
                    offsets.commit("G", "T", queueId, offset);
                    committing.countDown();
                    return null;
                });
            }
            runAll(tasks);
            storing.run();

            assertThat(restart().of("G", "T"))
                    .hasSize(THREADS - 1)
                    .allSatisfy((queueId, known) -> assertThat(known).isEqualTo(offset));
        }
    }

    @Test
    void noCommitIsAcceptedBetweenAResetAndItsFirstPull() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        List<Future<?>> committers = new ArrayList<>();
        for (int i = 0; i < THREADS - 1; i++) {
            committers.add(pool.submit(() -> {
                while (!done.get()) {
                    offsets.commit("G", "T", 0, 900_000);
                    offsets.commit("G", "T", 1, 900_000);
                }
            }));
        }
        for (int round = 0; round < FLUSHED_ROUNDS; round++) {
            offsets.reset("G", "T", Map.of(0, 5L, 1, 6L));
            assertThat(offsets.of("G", "T")).isEqualTo(Map.of(0, 5L, 1, 6L));
            assertThat(offsets.findReset("G", "T", 0)).hasValue(5);
            offsets.followReset("G", "T", 0);
            offsets.pulled("G", "T", 0, 0, 900_000);
            assertThat(offsets.find("G", "T", 1)).hasValue(6);
            assertThat(offsets.findReset("G", "T", 1)).hasValue(6);
            offsets.followReset("G", "T", 1);
            offsets.pulled("G", "T", 1, 0, 900_000);
        }
        done.set(true);
        for (Future<?> committer : committers) {
            committer.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void aGroupIsFoundByItsTopicsThoughOthersDeleteThem() throws Exception {
        for (int round = 0; round < FLUSHED_ROUNDS; round++) {
            String group = "G" + round % 3;
            // Any other offset would be rejected after the first deletion, as belonging to the deleted topic.
            offsets.commit(group, "T", 0, 0);
            runAll(List.of(
                    () -> {
                        offsets.deleteTopic("T");
                        return null;
                    },
                    () -> {
                        offsets.commit(group, "T", 1, 0);
                        return null;
                    }));
            assertThat(offsets.topicsOf(group).contains("T"))
                    .isEqualTo(!offsets.of(group, "T").isEmpty());
        }
    }

    private void runAll(List<Callable<Void>> tasks) throws Exception {
        List<Future<Void>> running = new ArrayList<>();
        for (Callable<Void> task : tasks) {
            running.add(pool.submit(task));
        }
        for (Future<Void> task : running) {
            task.get(60, TimeUnit.SECONDS);
        }
    }
}
