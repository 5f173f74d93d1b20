package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.FileOps;
import io.pharos.store.file.FileDeleter;
import io.pharos.store.index.IndexFile;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@net.jqwik.api.Tag(Tags.SCALED)
@Tag(Tags.SCALED)
class KeyIndexTest {
    @TempDir
    private Path directory;

    /** The keys and the position of a stored message. */
    private record Stored(long offset, long millis, String topic, String unique, List<String> keys, String tag) {
        boolean matches(KeyQuery query) {
            boolean named =
                    query.isTag() ? tag.equals(query.key()) : unique.equals(query.key()) || keys.contains(query.key());
            return named && topic.equals(query.topic()) && millis >= query.fromMillis() && millis <= query.toMillis();
        }
    }

    @Test
    void fileCreationIsRetriedAfterAFullDisk() throws IOException {
        FaultyDisk disk = new FaultyDisk(directory);
        Path file = disk.root().resolve("20260101000000000");
        disk.setFull(true);
        assertThatThrownBy(() -> IndexFile.create(file, IndexRig.SMALL.layout(), 0, 0))
                .hasMessageContaining("No space left");
        disk.setFull(false);
        assertThat(IndexFile.create(file, IndexRig.SMALL.layout(), 0, 0).hasCapacityFor(1))
                .isTrue();
    }

    /** Runs random events in random order, and compares the results with a list of the stored messages. */
    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void everyMessageIsFoundAfterRandomFailures(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        Path root = Files.createTempDirectory("key-index");
        IndexRig rig = new IndexRig(root, new KeyIndexSettings(true, 1 + random.nextInt(9), 6 + random.nextInt(40)));
        List<Stored> stored = new ArrayList<>();
        for (int step = 0; step < Soak.count(20, 60); step++) {
            for (int i = random.nextInt(20); i > 0; i--) {
                stored.add(append(rig, random));
            }
            randomEvent(rig, random, stored);
            for (int i = 0; i < 5; i++) {
                check(rig, random, stored);
            }
        }
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.sorted((a, b) -> b.compareTo(a)).toList()) {
                FileOps.system().delete(file);
            }
        }
    }

    private static Stored append(IndexRig rig, Random random) {
        rig.clock.advance(Duration.ofMillis(random.nextInt(1500)));
        String topic = "T" + random.nextInt(2);
        String unique = "U" + random.nextInt(50);
        List<String> keys = Stream.generate(() -> "K" + random.nextInt(9))
                .limit(random.nextInt(4))
                .toList();
        String tag = "tag" + random.nextInt(2);
        long offset = rig.append(topic, unique, String.join(" ", keys), tag);
        return new Stored(offset, rig.clock.wallMillis(), topic, unique, keys, tag);
    }

    private static void randomEvent(IndexRig rig, Random random, List<Stored> stored) throws IOException {
        switch (random.nextInt(8)) {
            case 0 -> rig.checkpoint();
            case 1 -> rig.restart(files -> {});
            case 2 -> rig.restart(files -> markCorrupt(files, random));
            case 3 -> rig.crash(files -> {});
            case 4 -> rig.crash(files -> markCorrupt(files, random));
            case 5 ->
                rig.crash(files -> {
                    int kept = (int) stored.stream()
                            .filter(one -> one.offset() < rig.checkpointed())
                            .count();
                    if (kept < stored.size()) {
                        int torn = kept + random.nextInt(stored.size() - kept);
                        rig.tearLog(stored.get(torn).offset());
                        stored.subList(torn, stored.size()).clear();
                    }
                });
            default -> {}
        }
        rig.work();
    }

    private static void markCorrupt(List<Path> files, Random random) throws IOException {
        if (files.isEmpty()) {
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        long size = Files.size(file);
        switch (random.nextInt(4)) {
            case 0 -> Files.delete(file);
            case 1 -> Files.write(file, new byte[0]);
            case 2 -> Files.write(file, new byte[(int) size]);
            default -> {
                for (Path each : files) {
                    Files.delete(each);
                }
            }
        }
    }

    private static void check(IndexRig rig, Random random, List<Stored> stored) {
        boolean isTag = random.nextInt(4) == 0;
        String key = isTag
                ? "tag" + random.nextInt(2)
                : random.nextBoolean() ? "K" + random.nextInt(9) : "U" + random.nextInt(50);
        long now = rig.clock.wallMillis();
        long from = random.nextBoolean() ? 0 : now - random.nextInt(600_000);
        long to = random.nextBoolean() ? Long.MAX_VALUE : from + random.nextInt(600_000);
        KeyQuery query = new KeyQuery("T" + random.nextInt(2), key, isTag, 1 + random.nextInt(40), from, to);
        List<Long> all = stored.stream()
                .filter(one -> one.matches(query))
                .map(Stored::offset)
                .toList();
        assertThat(rig.find(query))
                .as("%s", query)
                .isEqualTo(all.subList(Math.max(0, all.size() - query.most()), all.size()));
    }

    @Test
    void tooManyHashCollisionsEndASearch() throws IOException {
        IndexRig rig = new IndexRig(directory, new KeyIndexSettings(true, 100, 50_000));
        long wanted = rig.append("T", "Aa", "", "tag");
        for (int i = 0; i < 9_999; i++) {
            long unused = rig.append("T", "BB", "", "tag");
        }
        assertThat(rig.find(KeyQuery.of("T", "Aa", 1))).containsExactly(wanted);
        assertThat(rig.find(KeyQuery.of("T", "BB", 20_000))).hasSize(9_999);
        long unused = rig.append("T", "BB", "", "tag");
        assertThat(rig.find(KeyQuery.of("T", "Aa", 1))).isEmpty();
    }

    @Test
    void keysAreAddedWhileASearchReadsMessages() throws IOException {
        IndexRig rig = new IndexRig(directory, IndexRig.SMALL);
        long first = rig.append("T", "U", "", "tag");
        KeyQuery query = KeyQuery.of("T", "U", 1);
        List<Long> visited = new ArrayList<>();
        rig.index().find(query.hash(), 0, Long.MAX_VALUE, offset -> {
            long unused = rig.append("T", "V", "", "tag");
            CompletableFuture.runAsync(rig::work)
                    .orTimeout(10, TimeUnit.SECONDS)
                    .join();
            return visited.add(offset);
        });
        assertThat(visited).containsExactly(first);
    }

    @Test
    void lostFileIsReportedAndRebuilt() throws IOException {
        IndexRig rig = new IndexRig(directory, IndexRig.SMALL);
        for (int i = 0; i < 100; i++) {
            long unused = rig.append("T", "U" + i, "K", "tag");
        }
        rig.work();
        assertThat(rig.files()).hasSizeGreaterThan(5);
        rig.restart(files -> Files.delete(files.get(files.size() - 1)));
        assertThat(rig.report()).singleElement().asString().contains("they are indexed again");
        assertThat(rig.find(KeyQuery.of("T", "K", 1000))).hasSize(100);
        rig.restart(files -> Files.write(files.get(1), new byte[5]));
        assertThat(rig.report()).singleElement().asString().contains("had 5 bytes");
        rig.work();
        assertThat(rig.find(KeyQuery.of("T", "K", 1000))).hasSize(100);
        rig.restart(files -> {});
        assertThat(rig.report()).isEmpty();
    }

    @Test
    void filesOfDeletedMessagesAreRemoved() throws IOException {
        IndexRig rig = new IndexRig(directory, IndexRig.SMALL);
        long middle = 0;
        for (int i = 0; i < 100; i++) {
            long offset = rig.append("T", "U" + i, "K", "tag");
            middle = i == 50 ? offset : middle;
        }
        rig.work();
        int before = rig.files().size();
        List<Path> removed = new ArrayList<>();
        LongFunction<Path> targets = number -> {
            removed.add(directory.resolve("deleted-" + number));
            return removed.get(removed.size() - 1);
        };
        rig.index().removeBefore(middle, targets, new FileDeleter());
        assertThat(removed)
                .hasSize(before - rig.files().size())
                .allSatisfy(file -> assertThat(file)
                        .as("its space is given back later")
                        .hasSize(IndexRig.SMALL.layout().fileBytes()));
        assertThat(rig.files()).hasSizeBetween(before / 2 - 1, before / 2 + 2);
        assertThat(rig.find(KeyQuery.of("T", "K", 1000)))
                .hasSizeBetween(50, 62)
                .last()
                .isNotEqualTo(middle);
        rig.index().removeBefore(Long.MAX_VALUE, targets, new FileDeleter());
        assertThat(rig.files()).as("the last one stays").hasSize(1);
    }

    @Test
    void messagesAreIndexedOnceTheIndexIsEnabled() throws IOException {
        IndexRig rig = new IndexRig(directory, IndexRig.SMALL.disabled());
        long first = rig.append("T", "U", "K", "tag");
        assertThat(rig.find(KeyQuery.of("T", "K", 10))).isEmpty();
        assertThat(rig.files()).isEmpty();
        rig.restart(files -> {});
        IndexRig again = new IndexRig(directory, IndexRig.SMALL);
        assertThat(again.find(KeyQuery.of("T", "K", 10))).containsExactly(first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unreadableFileIsRebuilt(boolean beginIsReadable) throws IOException {
        BadBlockDisk disk = new BadBlockDisk("index");
        IndexRig rig = new IndexRig(disk.wrapPath(directory), new KeyIndexSettings(true, 100, 500));
        for (int i = 0; i < 150; i++) {
            long unused = rig.append("T", "U" + i, "K", "tag");
        }
        rig.work();
        rig.checkpoint();
        int page = 4096;
        rig.crash(files -> {
            if (!beginIsReadable) {
                disk.setBad(0);
                disk.failInMappings();
            }
        });
        if (beginIsReadable) {
            disk.setBad(page);
            disk.cut(rig.files().get(0), page);
        }
        rig.work();
        disk.replace();
        assertThat(rig.find(KeyQuery.of("T", "K", 1000))).hasSize(150);
        rig.restart(files -> {});
        assertThat(rig.report()).isEmpty();
    }

    @Test
    void leftoverOfAFailedAttemptIsReplaced() throws IOException {
        IndexRig rig = new IndexRig(directory, IndexRig.SMALL);
        long first = rig.append("T", "U", "K", "tag");
        rig.work();
        String name = String.valueOf(rig.files().get(0).getFileName());
        rig.restart(files -> {
            Files.delete(files.get(0));
            Files.createDirectory(files.get(0));
        });
        assertThat(rig.find(KeyQuery.of("T", "K", 10)))
                .as("nothing can be written")
                .isEmpty();
        Files.delete(directory.resolve("index").resolve(name));
        Files.write(directory.resolve("index").resolve(name), new byte[3]);
        assertThat(rig.find(KeyQuery.of("T", "K", 10))).containsExactly(first);
        assertThat(rig.files()).hasSize(1);
    }
}
