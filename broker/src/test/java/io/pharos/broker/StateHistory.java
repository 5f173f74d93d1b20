package io.pharos.broker;

import io.pharos.broker.core.statelog.StateRecords;
import io.pharos.store.replica.ReplicaLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A commit log from offset 0, which a test feeds to a replica. */
final class StateHistory {
    final String name;

    /** The keys and values that a broker needs for this log. */
    final List<String> settings = new ArrayList<>();

    private final byte[] bytes;
    private final List<Integer> recordEnds = new ArrayList<>();

    private StateHistory(String name, Path store) throws IOException {
        this.name = name;
        List<Path> segments;
        try (Stream<Path> files = Files.list(store.resolve("commitlog"))) {
            segments = files.sorted().toList();
        }
        settings.addAll(List.of("mappedFileSizeCommitLog", Long.toString(Files.size(segments.get(0)))));
        Path key = store.resolveSibling("users.key");
        if (Files.exists(key)) {
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
            settings.addAll(List.of("userKeyFile", key.toString()));
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Path segment : segments) {
            all.write(Files.readAllBytes(segment));
        }
        bytes = all.toByteArray();
        ByteBuffer log = ByteBuffer.wrap(bytes);
        for (int end = 0; end < bytes.length && log.getInt(end) > 0; ) {
            end += log.getInt(end);
            recordEnds.add(end);
        }
    }

    /** The log of a store in one of the archives that earlier releases wrote. */
    static StateHistory released(String archive, String store, Path directory) throws IOException {
        StoredFormatsTest.unzip("/formats/" + archive + ".zip", directory.resolve(archive));
        return new StateHistory(archive, directory.resolve(archive).resolve(store));
    }

    /** A log of state records, each given as its component and its bytes in hexadecimal. */
    static StateHistory scripted(String name, Path directory, String... records) throws Exception {
        StateRecords.append(BrokerRig.config(directory.resolve(name), StateReplica.SMALL_INDEX), records);
        return new StateHistory(name, directory.resolve(name));
    }

    /** A record boundary after two thirds of the records. */
    long cut() {
        return recordEnds.get(recordEnds.size() * 2 / 3 - 1);
    }

    long end() {
        return recordEnds.get(recordEnds.size() - 1);
    }

    /** Appends and confirms the records that a log lacks before an offset. */
    void feed(ReplicaLog log, long to) throws IOException {
        for (long end = log.end(); end < to; ) {
            end = log.append(
                    end, ByteBuffer.wrap(bytes, (int) end, (int) (to - end)).slice());
        }
        log.flush();
        log.replicatedTo(to);
    }

    @Override
    public String toString() {
        return name;
    }
}
