package io.pharos.broker.quota.internal;

import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.broker.memory.internal.MemoryBudget;
import io.pharos.broker.state.internal.Decoder;
import io.pharos.broker.state.internal.EncodedComponent;
import io.pharos.broker.state.internal.Encoder;
import io.pharos.broker.state.internal.SnapshotFormat;
import io.pharos.broker.state.internal.StateWriter;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The quotas of a broker group, as replicated state. Thread-safe. */
public final class QuotaTable implements EncodedComponent {
    static final int FEATURE_LEVEL = 2;

    /** Keeps the list of all quotas within one frame. */
    private static final int MAX_QUOTAS = 20_000;

    private static final int BYTES_PER_QUOTA = 1_024;
    private static final byte SET = 1;
    private static final byte DELETE = 2;

    private final StateWriter log;
    private final MemoryAccount memory;
    private final Map<String, Quota> users = new ConcurrentHashMap<>();
    private final Map<String, Quota> topics = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();
    private volatile boolean empty = true;

    public QuotaTable(StateWriter log, MemoryBudget budget) {
        this.log = log;
        memory =
                budget.open("quotas", MemoryBudget.Kind.STORED, BYTES_PER_QUOTA).countBy(this::size);
    }

    public boolean isEmpty() {
        return empty;
    }

    public int size() {
        return users.size() + topics.size();
    }

    /** Rises after each change. */
    long version() {
        return version.get();
    }

    public @Nullable Quota find(QuotaSubject subject) {
        return of(subject.kind()).get(subject.name());
    }

    /** The limits that apply to a user or topic. A user's own values override the default's, one by one. */
    Map<Limit, Long> effective(QuotaSubject.Kind kind, String name) {
        Map<Limit, Long> limits = new EnumMap<>(Limit.class);
        Quota fallback = kind == QuotaSubject.Kind.USER ? find(QuotaSubject.DEFAULT_USER) : null;
        for (Quota quota : new Quota[] {fallback, of(kind).get(name)}) {
            if (quota != null) {
                limits.putAll(quota.limits());
            }
        }
        limits.values().removeIf(value -> value == Limit.UNLIMITED);
        return limits;
    }

    boolean appliesTo(QuotaSubject.Kind kind, String name) {
        return of(kind).containsKey(name)
                || (kind == QuotaSubject.Kind.USER && users.containsKey(QuotaSubject.DEFAULT_USER.name()));
    }

    public List<Quota> all() {
        return Stream.concat(users.values().stream(), topics.values().stream())
                .sorted(Comparator.comparing(Quota::subject))
                .toList();
    }

    /** Completes once the change is confirmed and applied. */
    public CompletableFuture<?> set(Quota quota) {
        if (find(quota.subject()) == null) {
            if (size() >= MAX_QUOTAS) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        "quota not set: a broker stores at most " + MAX_QUOTAS + " quotas; use the default for users");
            }
            memory.require(1, ResponseCode.SYSTEM_ERROR, "quota not set");
        }
        return commit(SET, quota);
    }

    public CompletableFuture<?> delete(QuotaSubject subject, Set<Limit> limits) {
        Map<Limit, Long> removed = new EnumMap<>(Limit.class);
        limits.stream()
                .filter(limit -> limit.isRate() || subject.kind() == QuotaSubject.Kind.USER)
                .forEach(limit -> removed.put(limit, Limit.UNLIMITED));
        return commit(DELETE, new Quota(subject, removed));
    }

    /** Deletes a user's own quota, if it has one. */
    public CompletableFuture<?> deleteUser(String name) {
        Quota quota = users.get(name);
        return quota == null || quota.subject().equals(QuotaSubject.DEFAULT_USER)
                ? CompletableFuture.completedFuture(null)
                : delete(quota.subject(), quota.limits().keySet());
    }

    private CompletableFuture<?> commit(byte type, Quota quota) {
        return log.commit(this, new Encoder().int8(type).raw(quota.encode()).toBytes());
    }

    private Map<String, Quota> of(QuotaSubject.Kind kind) {
        return kind == QuotaSubject.Kind.USER ? users : topics;
    }

    @Override
    public String name() {
        return "quotas";
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    /** A record is a type and a quota in JSON. A deletion's values have no meaning. */
    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        int type = in.kind("quota", SET, DELETE);
        Quota given = Quota.decode(in.rest());
        Quota before = Objects.requireNonNullElse(find(given.subject()), given);
        Quota after = type == SET
                ? before.with(given.limits())
                : before.without(given.limits().keySet());
        Map<String, Quota> table = of(given.subject().kind());
        if (after.limits().isEmpty()) {
            table.remove(given.subject().name());
        } else {
            table.put(given.subject().name(), after);
        }
        changed();
    }

    @Override
    public SnapshotFormat format() {
        return SnapshotFormat.unversioned(name());
    }

    @Override
    public void load(@Nullable Decoder in) {
        users.clear();
        topics.clear();
        if (in != null) {
            Quota.decodeAll(in.rest()).forEach(this::put);
        }
        changed();
    }

    private void put(Quota quota) {
        of(quota.subject().kind()).put(quota.subject().name(), quota);
    }

    private void changed() {
        version.incrementAndGet();
        empty = size() == 0;
    }

    @Override
    public Snapshot snapshot() {
        List<Quota> captured = all();
        return () -> Quota.encodeAll(captured);
    }
}
