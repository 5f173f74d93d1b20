package io.pharos.broker.retention.tier;

import io.pharos.store.object.ObjectInfo;
import io.pharos.store.object.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** An object store whose calls fail as a test says. */
final class FaultyObjects implements ObjectStore {
    /** Ends the process that has called, as far as the code under test can tell. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    enum Fault {
        KILL_BEFORE,
        KILL_AFTER,
        /** The caller is killed, and the write reaches the bucket much later. */
        LATE,
        FAIL_BEFORE,
        /** The write has its effect, and its response is lost. */
        FAIL_AFTER
    }

    interface Write {
        void run() throws IOException;
    }

    final List<Write> late = new ArrayList<>();

    /** The faults that have occurred, such as {@code put packs KILL_AFTER}. */
    final Set<String> occurred = new TreeSet<>();

    final AtomicInteger puts = new AtomicInteger();
    volatile boolean down;
    volatile boolean isS3;
    volatile UnaryOperator<byte[]> responses = bytes -> bytes;

    private final ObjectStore real;
    private String target = "";
    private Fault fault = Fault.KILL_BEFORE;
    private int skipped;

    FaultyObjects(ObjectStore real) {
        this.real = real;
    }

    /** Arms a fault for a write such as {@code put packs}, after some of that kind have passed. */
    void arm(String write, int skip, Fault next) {
        target = write;
        skipped = skip;
        fault = next;
    }

    void disarm() {
        target = "";
    }

    private void write(String verb, String key, Write write) throws IOException {
        requireUp();
        String kind = verb + " " + key.split("/", -1)[0];
        if (!kind.equals(target) || skipped-- > 0) {
            write.run();
            return;
        }
        disarm();
        occurred.add(kind + " " + fault);
        if (fault == Fault.KILL_AFTER || fault == Fault.FAIL_AFTER) {
            write.run();
        } else if (fault == Fault.LATE) {
            late.add(write);
        }
        if (fault == Fault.FAIL_BEFORE || fault == Fault.FAIL_AFTER) {
            throw new IOException("connection reset");
        }
        throw new Killed();
    }

    private void requireUp() throws IOException {
        if (down) {
            throw new IOException("connection refused");
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        puts.incrementAndGet();
        write("put", key, () -> real.put(key, content));
    }

    @Override
    public void put(String key, Path file) throws IOException {
        put(key, Files.readAllBytes(file));
    }

    @Override
    public void delete(String key) throws IOException {
        write("delete", key, () -> real.delete(key));
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        requireUp();
        return responses.apply(real.get(key, position, length));
    }

    @Override
    public byte[] get(String key) throws IOException {
        requireUp();
        return responses.apply(real.get(key));
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws IOException {
        requireUp();
        return real.head(key);
    }

    @Override
    public List<ObjectInfo> list(String prefix) throws IOException {
        requireUp();
        return real.list(prefix);
    }

    @Override
    public String url() {
        return isS3 ? "s3://bucket/prefix" : real.url();
    }

    /** The bucket outlives its brokers. */
    @Override
    public void close() {}
}
