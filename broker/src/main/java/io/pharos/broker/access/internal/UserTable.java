package io.pharos.broker.access.internal;

import io.pharos.broker.state.internal.StateComponent;
import io.pharos.broker.state.internal.UnknownStateException;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.replication.Wire;
import io.pharos.protocol.json.Json;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated users. A record is a byte for its kind, and then a whole {@link StoredUser} or the name of a deleted one.
 * The snapshot is a format byte and a list of users. Thread-safe.
 */
final class UserTable implements StateComponent {
    private static final Logger LOG = LoggerFactory.getLogger(UserTable.class);
    private static final int FEATURE_LEVEL = 2;
    private static final int FORMAT = 1;
    private static final int PUT = 1;
    private static final int DELETE = 2;

    private final @Nullable SecretCipher keyFile;
    private final Runnable onChange;
    private volatile Map<String, Row> rows = new ConcurrentHashMap<>();
    private final AtomicLong retainedBytes = new AtomicLong();

    /** A user, and the account that this broker derives from it with its key file. */
    record Row(StoredUser user, Account account) {}

    UserTable(@Nullable SecretCipher keyFile, Runnable onChange) {
        this.keyFile = keyFile;
        this.onChange = onChange;
    }

    static byte[] put(StoredUser user) {
        return Wire.encode(user, (same, out) -> {
            out.writeByte(PUT);
            same.write(out);
        });
    }

    static byte[] delete(String name) {
        return Wire.encode(name, (same, out) -> {
            out.writeByte(DELETE);
            out.writeUTF(same);
        });
    }

    @Nullable
    Row find(String name) {
        return rows.get(name);
    }

    Collection<Row> rows() {
        return rows.values();
    }

    long retainedBytes() {
        return retainedBytes.get();
    }

    /** The users whose secrets this broker cannot decrypt. */
    long unreadable() {
        return rows().stream().filter(row -> row.account.secret() == null).count();
    }

    @Override
    public String name() {
        return "users";
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Row old;
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(Json.bytes(change)))) {
            old = switch (in.readByte()) {
                case PUT -> add(StoredUser.read(in), rows);
                case DELETE -> rows.remove(in.readUTF());
                default -> throw new UnknownStateException("a user record has an unknown kind; upgrade this broker");
            };
        } catch (IOException truncated) {
            throw new UncheckedIOException(truncated);
        }
        retainedBytes.addAndGet(old == null ? 0 : -old.user.retainedBytes());
        onChange.run();
    }

    private @Nullable Row add(StoredUser user, Map<String, Row> to) {
        retainedBytes.addAndGet(user.retainedBytes());
        return to.put(user.name(), new Row(user, user.toAccount(UserDetails.STORED, keyFile)));
    }

    @Override
    public void restore(byte @Nullable [] snapshot) throws IOException {
        restoreFrom(new ByteArrayInputStream(snapshot == null ? new byte[] {FORMAT, 0, 0, 0, 0} : snapshot));
    }

    @Override
    public void restoreFrom(InputStream snapshot) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        if (in.readByte() != FORMAT) {
            throw new IOException("the snapshot of the users has an unknown format; upgrade this broker");
        }
        Map<String, Row> restored = new ConcurrentHashMap<>();
        retainedBytes.set(0);
        for (int left = in.readInt(); left > 0; left--) {
            Row unused = add(StoredUser.read(in), restored);
        }
        rows = restored;
        if (unreadable() > 0) {
            LOG.error(
                    "users cannot sign in, because userKeyFile does not decrypt their secrets users=[{}]",
                    unreadable());
        }
        onChange.run();
    }

    @Override
    public void installFrom(InputStream snapshot, Path directory) throws IOException {
        restoreFrom(snapshot);
    }

    /** Sorted, so that equal states have equal snapshots. */
    @Override
    public Snapshot snapshot() {
        List<Row> captured = new ArrayList<>(rows());
        return Snapshot.streamed(stream -> {
            captured.sort(Comparator.comparing(row -> row.user.name()));
            DataOutputStream out = new DataOutputStream(stream);
            out.writeByte(FORMAT);
            Wire.writeList(captured, out, (row, to) -> row.user.write(to));
            out.flush();
        });
    }
}
