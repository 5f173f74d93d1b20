package io.pharos.broker.retention.tier;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.UnknownStateException;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.json.Json;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.ZstdFrames;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ObjectCatalog} as replicated state. A change is compressed, and split into as many records as it needs. Each record is a
 * byte of flags, the change's random id, and a part. The change takes effect with its last part.
 */
final class TierState implements StateComponent {
    static final String NAME = "tier";

    private static final SnapshotFormat FORMAT = SnapshotFormat.unversioned("the tier");
    private static final int FIRST = 1;
    private static final int LAST = 2;

    private final ByteArrayOutputStream parts = new ByteArrayOutputStream();
    private long partsId;
    private volatile ObjectCatalog catalog = new ObjectCatalog();
    private volatile long persistedUploadedTo;

    ObjectCatalog catalog() {
        return catalog;
    }

    /** As far as a snapshot covers the uploads. No crash can undo their commits, so the segments before it may be deleted. */
    long persistedUploadedTo() {
        return Math.min(persistedUploadedTo, catalog.uploadedTo());
    }

    static List<byte[]> recordsOf(CatalogChange change, int partBytes) {
        byte[] bytes = ZstdFrames.compress(change.encode());
        long id = ThreadLocalRandom.current().nextLong();
        List<byte[]> records = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += partBytes) {
            int length = Math.min(partBytes, bytes.length - from);
            int flags = (from == 0 ? FIRST : 0) | (from + length == bytes.length ? LAST : 0);
            records.add(new Encoder()
                    .int8(flags)
                    .int64(id)
                    .raw(Arrays.copyOfRange(bytes, from, from + length))
                    .toBytes());
        }
        return records;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public WayBack wayBack() {
        return WayBack.resumes("Tiered storage and backups", "Only the local messages can be read.");
    }

    @Override
    public int featureLevel() {
        return 2;
    }

    @Override
    public synchronized void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        int flags = in.kind(NAME, 0, FIRST, LAST, FIRST | LAST);
        long id = in.int64();
        if ((flags & FIRST) != 0) {
            parts.reset();
            partsId = id;
        } else if (id != partsId) {
            return;
        }
        parts.writeBytes(Json.bytes(in.rest()));
        if ((flags & LAST) != 0) {
            byte[] whole = parts.toByteArray();
            parts.reset();
            partsId = 0;
            try {
                catalog.apply(CatalogChange.decode(ZstdFrames.expand(whole)), offset);
            } catch (CatalogChange.UnknownKindException newer) {
                throw UnknownStateException.ofKind("tier", newer.kind());
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        }
    }

    @Override
    public synchronized boolean topicDeleted(String topic, long offset) {
        return catalog.topicDeleted(topic, offset);
    }

    @Override
    public void restore(byte @Nullable [] snapshot) throws IOException {
        restoreFrom(new ByteArrayInputStream(snapshot == null ? encode(new ObjectCatalog()) : snapshot));
    }

    @Override
    public void restoreFrom(InputStream snapshot) throws IOException {
        installFrom(snapshot, Path.of(""));
        persistedUploadedTo = catalog.uploadedTo();
    }

    @Override
    public void installFrom(InputStream snapshot, Path directory) throws IOException {
        FORMAT.read(snapshot, in -> {
            partsId = in.int64();
            parts.reset();
            parts.writeBytes(in.raw(in.int32()));
            catalog = ObjectCatalog.readFrom(in.restAsStream());
        });
    }

    @Override
    public Snapshot snapshot() {
        ObjectCatalog copy = catalog.copy();
        long id = partsId;
        byte[] incomplete = parts.toByteArray();
        return new Snapshot() {
            @Override
            public byte[] encode() throws IOException {
                return Snapshot.streamed(this::writeTo).encode();
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                write(id, incomplete, copy, out);
            }

            @Override
            public void stored() {
                persistedUploadedTo = copy.uploadedTo();
            }
        };
    }

    private static void write(long id, byte[] incomplete, ObjectCatalog catalog, OutputStream target)
            throws IOException {
        target.write(FORMAT.encoder()
                .int64(id)
                .int32(incomplete.length)
                .raw(incomplete)
                .toBytes());
        catalog.writeTo(target);
    }

    /** Writes a snapshot of the catalog as it is now. */
    void writeCatalog(OutputStream out) throws IOException {
        ObjectCatalog copy;
        synchronized (this) {
            copy = catalog.copy();
        }
        write(0, new byte[0], copy, out);
    }

    /** The snapshot of a catalog. */
    static byte[] encode(ObjectCatalog catalog) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(0, new byte[0], catalog, bytes);
        return bytes.toByteArray();
    }
}
