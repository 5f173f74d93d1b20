package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.FileOps;
import io.pharos.broker.retention.tier.Restore;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A group whose brokers upload each second to a directory, and keep one segment locally. */
final class TierRig implements AutoCloseable {
    static final int SEGMENT_BYTES = 65_536;

    final GroupRig group;
    final Path bucket;

    TierRig(Path folder, boolean controlled) throws Exception {
        group = new GroupRig(folder, controlled);
        bucket = folder.resolve("bucket");
    }

    static String[] settings(Path bucket, String... further) {
        return Stream.concat(
                        Stream.of(
                                "tieredStoreUrl", "file://" + bucket,
                                "tieredWindowSeconds", "1",
                                "tieredLocalBytes", "1",
                                "mappedFileSizeCommitLog", Integer.toString(SEGMENT_BYTES),
                                "maxMessageSize", "16384",
                                "maxHashSlotNum", "100",
                                "maxIndexNum", "400",
                                "minInSyncReplicas", "1",
                                "flushConsumerOffsetInterval", "100"),
                        Stream.of(further))
                .toArray(String[]::new);
    }

    Broker start(int number, String... further) throws Exception {
        return group.start(number, settings(bucket, further));
    }

    Command ask(Broker broker, Request request) throws Exception {
        return group.rig.ask(broker, request);
    }

    Command ok(Broker broker, Request request) throws Exception {
        Command response = ask(broker, request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    /** Sends to the topic T. Properties are {@code name=value}. */
    void send(Broker broker, String body, String... properties) throws Exception {
        String text = Stream.concat(Stream.of("UNIQ_KEY=" + body), Stream.of(properties))
                .map(property -> property.replace('=', '\1') + '\2')
                .collect(Collectors.joining());
        Command response = group.rig.send(broker, "T", body, text);
        assertThat(response.code()).as(response.remark()).isZero();
    }

    long number(Broker broker, String key) throws Exception {
        return Long.parseLong(group.info(broker).get(key));
    }

    /** Fills the current segment, and returns an offset of the next one. */
    long fillSegment(Broker master) throws Exception {
        long next = (number(master, "commitLogMaxOffset") / SEGMENT_BYTES + 1) * SEGMENT_BYTES;
        while (number(master, "commitLogMaxOffset") <= next) {
            assertThat(group.rig.send(master, "Filler", "x".repeat(12_000), "").code())
                    .isZero();
        }
        return next;
    }

    /** Returns once all messages so far are only in the tier. */
    void evict(Broker master, Broker... slaves) throws Exception {
        long next = fillSegment(master);
        for (Broker broker : Stream.concat(Stream.of(master), Stream.of(slaves)).toList()) {
            await().until(() -> number(broker, "commitLogMinOffset") >= next);
        }
    }

    boolean hasBackupAfter(long offset) throws IOException {
        Path backups = bucket.resolve("backups");
        return Files.isDirectory(backups)
                && FileOps.system().list(backups).stream()
                        .map(file -> file.getFileName().toString())
                        .anyMatch(
                                name -> name.matches("[0-9].*zip") && Long.parseLong(name.split("-", -1)[1]) > offset);
    }

    Restore.Result restore(int number, boolean takeOver) throws IOException {
        try (ObjectStore objects = ObjectStores.openExisting("file://" + bucket, S3Settings.DEFAULTS)) {
            return Restore.run(objects, group.directory(number), takeOver);
        }
    }

    @Override
    public void close() {
        group.close();
    }
}
