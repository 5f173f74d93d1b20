package io.pharos.broker.consume.lite;

import io.pharos.broker.core.statelog.BatchingLog;
import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateFiles;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Derives the {@link LiteState} from the log: from the messages of lite topics, and from its own records. Thread-safe. */
final class LiteLog extends BatchingLog<LiteChange> {
    private static final int FEATURE_LEVEL = 2;
    private static final SnapshotFormat FORMAT = SnapshotFormat.varintVersioned("lite topics", 1);

    private final LiteState state;

    /** By the id of its files, how many entries of an index are on the disk. */
    private final Map<Long, Long> flushed = new ConcurrentHashMap<>();

    LiteLog(LiteState state, StateWriter writer) {
        super(writer);
        this.state = state;
    }

    @Override
    public String name() {
        return "lite";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.resumes(
                "Lite topics",
                "Lite consumers get none of the stored messages, so the command waits until they are consumed.");
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    protected void encode(LiteChange change, Encoder out) {
        change.write(out);
    }

    @Override
    protected LiteChange decode(Decoder in) {
        return LiteChange.read(in);
    }

    @Override
    protected boolean applyChange(LiteChange change) {
        return state.apply(change);
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        synchronized (state) {
            super.apply(change, offset);
            state.recount();
        }
    }

    /** Retries and dead letters keep the name, but have no mark. */
    @Override
    public boolean observe(MessageRecord record, String topic) {
        long mark = record.preparedOffset();
        String name = Origin.LITE.source(mark) < 0 && Origin.DEDUP.source(mark) < 0
                ? null
                : MessageProperties.get(record.properties(), LiteTopics.PROPERTY);
        if (name == null || name.isEmpty()) {
            return false;
        }
        synchronized (state) {
            state.append(topic, name, record);
        }
        return true;
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        synchronized (state) {
            return state.remove(topic);
        }
    }

    private List<ParentSnapshot> capture() throws IOException {
        List<ParentSnapshot> captured = new ArrayList<>();
        synchronized (state) {
            for (Parent parent : state.parents().values()) {
                captured.add(ParentSnapshot.capture(parent));
            }
        }
        return captured;
    }

    private static Snapshot encoded(List<ParentSnapshot> parents) {
        return FORMAT.snapshot(out -> parents.forEach(parent -> parent.write(out)));
    }

    @Override
    public Snapshot snapshot() throws IOException {
        List<ParentSnapshot> parents = capture();
        // Listed now, so that it has no file of a later message.
        Set<Path> obsolete = new HashSet<>(StateFiles.list(state.directory(), IndexFiles.PREFIX));
        parents.forEach(parent -> parent.segments().forEach(obsolete::remove));
        return new Snapshot() {
            @Override
            public byte[] encode() throws IOException {
                fsync(parents);
                return encoded(parents).encode();
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                fsync(parents);
                encoded(parents).writeTo(out);
            }

            @Override
            public void stored() throws IOException {
                deleteUnused(obsolete);
            }
        };
    }

    /** An index whose messages were all deleted may have continued in its last file meanwhile. */
    private void deleteUnused(Set<Path> files) throws IOException {
        synchronized (state) {
            for (Parent parent : state.parents().values()) {
                LiteIndex index = parent.index;
                if (index != null) {
                    files.remove(index.files().path(index.first() / IndexFiles.SEGMENT_ENTRIES));
                }
            }
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }

    private void fsync(List<ParentSnapshot> parents) throws IOException {
        Map<Long, Long> ends = new HashMap<>();
        boolean changed = false;
        for (ParentSnapshot parent : parents) {
            IndexFiles files = parent.files();
            if (files != null) {
                long from = Math.max(parent.firstEntry(), flushed.getOrDefault(files.id(), 0L));
                for (Path file : ParentSnapshot.segments(files, Math.min(from, parent.endEntry()), parent.endEntry())) {
                    StateFiles.fsync(file);
                    changed = true;
                }
                ends.put(files.id(), parent.endEntry());
            }
        }
        if (changed) {
            StateFiles.fsync(state.directory());
            StateFiles.fsync(state.directory().resolve(".."));
        }
        flushed.clear();
        flushed.putAll(ends);
    }

    /** Full segments do not change, so they are linked. */
    @Override
    public Snapshot export(Path directory) throws IOException {
        List<ParentSnapshot> parents = capture();
        for (ParentSnapshot parent : parents) {
            for (Path file : parent.segments()) {
                if (Files.size(file) < (long) IndexFiles.SEGMENT_ENTRIES * IndexEntry.BYTES) {
                    Files.copy(file, directory.resolve(file.getFileName()));
                } else {
                    StateFiles.linkOrCopy(file, directory);
                }
            }
        }
        return encoded(parents);
    }

    @Override
    public void install(byte[] snapshot, Path directory) throws IOException {
        installFrom(new ByteArrayInputStream(snapshot), directory);
    }

    @Override
    public void installFrom(InputStream snapshot, Path directory) throws IOException {
        synchronized (state) {
            StateFiles.moveAll(directory, IndexFiles.PREFIX, state.directory());
            restoreFrom(snapshot);
        }
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT;
    }

    @Override
    public void load(@Nullable Decoder in) throws IOException {
        synchronized (state) {
            List.copyOf(state.parents().keySet()).forEach(state::remove);
            flushed.clear();
            while (in != null && in.hasMore()) {
                Parent parent = ParentSnapshot.read(in, state.directory());
                state.parents().put(parent.topic, parent);
            }
            state.recount();
        }
    }
}
