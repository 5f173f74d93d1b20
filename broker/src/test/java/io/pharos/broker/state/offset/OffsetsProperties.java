package io.pharos.broker.state.offset;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MasterLog;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/** The table agrees with a model, also after failed snapshots and after restarts that replay the commit log. */
@Tag(Tags.SCALED)
class OffsetsProperties {
    private static final Path FILE = Path.of("/store/config/consumerOffset.json");
    private static final int QUEUES = 3;
    private static final long END = 9;

    private enum Kind {
        COMMIT,
        RESET,
        FOLLOW,
        COPY,
        DELETE_TOPIC,
        DELETE_GROUP,
        SNAPSHOT,
        FULL_DISK,
        RESTART
    }

    record Step(Kind kind, String group, String topic, int queueId, long offset) {}

    private record Key(String group, String topic, int queueId) {}

    private record State(Map<Key, Long> offsets, Map<Key, Long> resets) {}

    // One instance makes all tries.
    private MemoryFileOps files = new MemoryFileOps();
    private FakeQueues queues = new FakeQueues();
    private State now = new State(new HashMap<>(), new HashMap<>());
    private MasterLog log;

    @Property(tries = 30)
    void theTableFollowsTheRules(@ForAll("steps") List<Step> steps) throws IOException {
        files = new MemoryFileOps();
        queues = new FakeQueues();
        now = new State(new HashMap<>(), new HashMap<>());
        for (String topic : List.of("T", "U")) {
            for (int queueId = 0; queueId < QUEUES; queueId++) {
                queues.queue(topic, queueId, 2, END);
            }
        }
        Path directory = Files.createTempDirectory("offsets");
        log = new MasterLog(directory, new ManualClock());
        try {
            Offsets offsets = restart();
            for (Step step : steps) {
                offsets = apply(step, offsets);
                check(offsets);
            }
        } finally {
            log.close();
            try (Stream<Path> paths = Files.walk(directory)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    private Offsets restart() throws IOException {
        return log.start(() -> log.openOffsets(FILE, files, queues, Long.MAX_VALUE));
    }

    private Offsets apply(Step step, Offsets offsets) throws IOException {
        Key key = new Key(step.group, step.topic, step.queueId);
        switch (step.kind) {
            case COMMIT -> commit(offsets, key, step.offset);
            case RESET -> {
                offsets.reset(key.group, key.topic, key.queueId, step.offset);
                now.offsets.put(key, step.offset);
                now.resets.put(key, step.offset);
            }
            case FOLLOW -> {
                Long target = now.resets.remove(key);
                assertThat(offsets.findReset(key.group, key.topic, key.queueId).isPresent())
                        .isEqualTo(target != null);
                if (target != null) {
                    offsets.followReset(key.group, key.topic, key.queueId);
                    offsets.pulled(key.group, key.topic, key.queueId, target, END);
                }
            }
            case COPY -> copy(offsets, step);
            case DELETE_TOPIC -> {
                offsets.deleteTopic(step.topic);
                forget(other -> other.topic.equals(step.topic));
            }
            case DELETE_GROUP -> {
                offsets.deleteGroup(step.group);
                forget(other -> other.group.equals(step.group));
            }
            case SNAPSHOT -> log.snapshot();
            case FULL_DISK -> {
                files.failOnceAfter((int) step.offset % 5);
                try {
                    log.snapshot();
                } catch (IOException full) {
                    assertThat(full).hasMessageContaining("disk full");
                }
                files.repair();
            }
            case RESTART -> {
                offsets.note();
                return restart();
            }
        }
        return offsets;
    }

    private void commit(Offsets offsets, Key key, long offset) {
        // In a topic that was deleted earlier, only messages delivered since may be committed.
        offsets.pulled(key.group, key.topic, key.queueId, 0, END);
        Commit outcome = offsets.commit(key.group, key.topic, key.queueId, offset);
        long known = now.offsets.getOrDefault(key, -1L);
        if (now.resets.containsKey(key)) {
            assertThat(outcome).isEqualTo(Commit.RESET_PENDING);
        } else {
            assertThat(outcome).isEqualTo(known > offset ? Commit.LOWER : known == offset ? Commit.SAME : Commit.TAKEN);
            now.offsets.merge(key, offset, Math::max);
        }
    }

    private void copy(Offsets offsets, Step step) {
        String to = step.group.equals("G") ? "H" : "G";
        int copied = offsets.copy(step.group, to, List.of(step.topic));
        Map<Key, Long> source = new HashMap<>();
        now.offsets.forEach((key, offset) -> {
            if (key.group.equals(step.group) && key.topic.equals(step.topic)) {
                source.put(new Key(to, key.topic, key.queueId), offset);
            }
        });
        assertThat(copied).isEqualTo(source.size());
        if (!source.isEmpty()) {
            now.offsets.keySet().removeIf(key -> key.group.equals(to) && key.topic.equals(step.topic));
            now.resets.keySet().removeIf(key -> key.group.equals(to) && key.topic.equals(step.topic));
            now.offsets.putAll(source);
        }
    }

    private void forget(Predicate<Key> condition) {
        now.offsets.keySet().removeIf(condition);
        now.resets.keySet().removeIf(condition);
    }

    private void check(Offsets offsets) {
        Map<Key, Long> found = new HashMap<>();
        for (String group : List.of("G", "H")) {
            for (String topic : List.of("T", "U")) {
                for (int queueId = 0; queueId < QUEUES; queueId++) {
                    Key key = new Key(group, topic, queueId);
                    offsets.find(group, topic, queueId).ifPresent(offset -> found.put(key, offset));
                }
            }
        }
        assertThat(found).isEqualTo(now.offsets);
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        return Combinators.combine(
                        Arbitraries.of(Kind.class),
                        Arbitraries.of("G", "H"),
                        Arbitraries.of("T", "U"),
                        Arbitraries.integers().between(0, QUEUES - 1),
                        Arbitraries.longs().between(0, END))
                .as(Step::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(40);
    }
}
