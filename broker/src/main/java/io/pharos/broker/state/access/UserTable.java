package io.pharos.broker.state.access;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.internal.access.UserDetails;
import java.nio.ByteBuffer;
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
 *
 * <p>The store's {@link Protection} is a byte after the deletion of the empty name, and after the snapshot's list. Older builds
 * ignore both, so an upgrade does not raise the feature level beyond that of users.
 */
final class UserTable implements EncodedComponent {
    private static final Logger LOG = LoggerFactory.getLogger(UserTable.class);
    private static final int FEATURE_LEVEL = 2;
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("the users", 1);
    private static final int PUT = 1;
    private static final int DELETE = 2;

    private @Nullable SecretCipher keyFile;
    private final Runnable onChange;
    private volatile Map<String, Row> rows = new ConcurrentHashMap<>();
    private final AtomicLong retainedBytes = new AtomicLong();
    private volatile Protection protection = Protection.NONE;

    /** A user, and what this broker derives from it with its key files. */
    record Row(StoredUser user, Account account, boolean needsOtherKey) {}

    UserTable(@Nullable SecretCipher keyFile, Runnable onChange) {
        this.keyFile = keyFile;
        this.onChange = onChange;
    }

    static byte[] put(StoredUser user) {
        Encoder out = new Encoder().int8(PUT);
        user.write(out);
        return out.toBytes();
    }

    static byte[] delete(String name) {
        return new Encoder().int8(DELETE).utf(name).toBytes();
    }

    static byte[] protect(Protection protection) {
        return new Encoder().int8(DELETE).utf("").int8(protection.number).toBytes();
    }

    Protection protection() {
        return protection;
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

    /** The users whose secrets only {@code otherUserKeyFile} decrypts. */
    List<StoredUser> withOtherKey() {
        return rows().stream().filter(Row::needsOtherKey).map(Row::user).toList();
    }

    @Override
    public String name() {
        return "users";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends(
                "Users",
                "Apache RocketMQ has its own, as they were when it stopped. Copy the current ones with 'pharos acl export' and 'pharos acl import --replace'.");
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public synchronized void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        Row old = in.kind("user", PUT, DELETE) == PUT ? add(StoredUser.read(in), rows) : remove(in.utf(), in);
        retainedBytes.addAndGet(old == null ? 0 : -old.user.retainedBytes());
        onChange.run();
    }

    private @Nullable Row remove(String name, Decoder rest) {
        if (name.isEmpty() && rest.hasMore()) {
            protection = Protection.of(rest.int8());
        }
        return rows.remove(name);
    }

    private @Nullable Row add(StoredUser user, Map<String, Row> to) {
        retainedBytes.addAndGet(user.retainedBytes());
        return to.put(user.name(), rowOf(user));
    }

    private Row rowOf(StoredUser user) {
        return new Row(
                user,
                user.toAccount(UserDetails.STORED, keyFile),
                !user.withCurrentKey(keyFile).equals(user));
    }

    synchronized void useKeys(@Nullable SecretCipher keys) {
        keyFile = keys;
        rows.replaceAll((name, row) -> rowOf(row.user));
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT;
    }

    @Override
    public synchronized void load(@Nullable Decoder in) {
        Map<String, Row> restored = new ConcurrentHashMap<>();
        retainedBytes.set(0);
        for (StoredUser user : in == null ? List.<StoredUser>of() : in.list(() -> StoredUser.read(in))) {
            Row unused = add(user, restored);
        }
        rows = restored;
        protection = in != null && in.hasMore() ? Protection.of(in.int8()) : Protection.NONE;
        if (unreadable() > 0) {
            LOG.error(
                    "users cannot sign in, because userKeyFile does not decrypt their secrets users=[{}]",
                    unreadable());
        }
        onChange.run();
    }

    /** Sorted, so that equal states have equal snapshots. */
    @Override
    public Snapshot snapshot() {
        List<Row> captured = new ArrayList<>(rows());
        Protection required = protection;
        return FORMAT.snapshot(out -> {
            captured.sort(Comparator.comparing(row -> row.user.name()));
            out.list(captured, row -> row.user.write(out));
            if (required != Protection.NONE) {
                out.int8(required.number);
            }
        });
    }
}
