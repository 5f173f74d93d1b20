package io.pharos.store.tier;

import io.pharos.protocol.internal.replication.Wire;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/** A change of the {@link ObjectCatalog}. One that no longer fits the catalog when it is applied has no effect. */
public sealed interface CatalogChange {
    /** Names the store whose objects the catalog lists. A later claim can only raise its generation. */
    record Claim(ObjectCatalog.Identity identity) implements CatalogChange {}

    /** Announces objects before their upload, and abandons those of the previous intent that were not committed. */
    record Intent(List<String> keys, long millis) implements CatalogChange {}

    /** The packs of a window are stored. It follows the window that ended at {@code previous}. */
    record Commit(long previous, long to, List<Pack> packs, List<QueueSpan> spans) implements CatalogChange {}

    /** A backup is stored. */
    record CommitBackup(ObjectCatalog.Backup backup) implements CatalogChange {}

    /** Replaces a pack by a tombstone, and raises the minimum offsets of its queues. */
    record Expire(Pack pack, List<QueueSpan> spans) implements CatalogChange {}

    /** The objects of tombstones are deleted. */
    record Done(List<String> keys) implements CatalogChange {}

    /** Empties the catalog. Its objects stay. */
    record Detach() implements CatalogChange {}

    /** A newer build has written the change. */
    final class UnknownKindException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int kind;

        UnknownKindException(int kind) {
            super("unknown change of the tier's catalog: " + kind);
            this.kind = kind;
        }

        public int kind() {
            return kind;
        }
    }

    /** The change as its kind, one byte, and its fields. */
    default byte[] encode() {
        return Wire.encode(this, CatalogChange::write);
    }

    private static void write(CatalogChange change, DataOutput out) throws IOException {
        switch (change) {
            case Claim claim -> {
                out.writeByte(1);
                claim.identity.write(out);
            }
            case Intent intent -> {
                out.writeByte(2);
                Wire.writeList(intent.keys, out, (key, to) -> to.writeUTF(key));
                out.writeLong(intent.millis);
            }
            case Commit commit -> {
                out.writeByte(3);
                out.writeLong(commit.previous);
                out.writeLong(commit.to);
                Wire.writeList(commit.packs, out, Pack::write);
                Wire.writeList(commit.spans, out, QueueSpan::write);
            }
            case CommitBackup commit -> {
                out.writeByte(4);
                commit.backup.write(out);
            }
            case Expire expire -> {
                out.writeByte(5);
                expire.pack.write(out);
                Wire.writeList(expire.spans, out, QueueSpan::write);
            }
            case Done done -> {
                out.writeByte(6);
                Wire.writeList(done.keys, out, (key, to) -> to.writeUTF(key));
            }
            case Detach _ -> out.writeByte(7);
        }
    }

    /** The inverse of {@link #encode}. */
    static CatalogChange decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int kind = in.readByte();
        return switch (kind) {
            case 1 -> new Claim(ObjectCatalog.Identity.read(in));
            case 2 -> new Intent(Wire.readList(in, key -> key.readUTF()), in.readLong());
            case 3 ->
                new Commit(
                        in.readLong(),
                        in.readLong(),
                        Wire.readList(in, Pack::read),
                        Wire.readList(in, QueueSpan::read));
            case 4 -> new CommitBackup(ObjectCatalog.Backup.read(in));
            case 5 -> new Expire(Pack.read(in), Wire.readList(in, QueueSpan::read));
            case 6 -> new Done(Wire.readList(in, key -> key.readUTF()));
            case 7 -> new Detach();
            default -> throw new UnknownKindException(kind);
        };
    }
}
