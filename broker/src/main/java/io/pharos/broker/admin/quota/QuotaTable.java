package io.pharos.broker.admin.quota;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The quotas of a broker group, as replicated state. Thread-safe. */
public final class QuotaTable {
    static final int FEATURE_LEVEL = 2;

    /** Keeps the list of all quotas within one frame. */
    private static final int MAX_QUOTAS = 20_000;

    private static final int BYTES_PER_QUOTA = 1_024;

    private final StateWriter log;
    private final MemoryAccount memory;
    private final QuotaState usersAndTopics = new QuotaState.OfUsersAndTopics(this::changed);
    private final QuotaState groups = new QuotaState.OfGroups(this::changed);
    private final AtomicLong version = new AtomicLong();
    private volatile boolean limitsUsersOrTopics;

    public QuotaTable(StateWriter log, MemoryBudget budget) {
        this.log = log;
        memory =
                budget.open("quotas", MemoryBudget.Kind.STORED, BYTES_PER_QUOTA).countBy(this::size);
    }

    /** To be registered with the state log. */
    public List<StateComponent> components() {
        return List.of(usersAndTopics, groups);
    }

    public boolean limitsUsersOrTopics() {
        return limitsUsersOrTopics;
    }

    public int size() {
        return usersAndTopics.size() + groups.size();
    }

    /** Rises after each change. */
    long version() {
        return version.get();
    }

    public @Nullable Quota find(QuotaSubject subject) {
        return of(subject.kind()).get(subject.name());
    }

    /** The limits that apply to a subject. A user's own values override the default's, one by one. */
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
                || (kind == QuotaSubject.Kind.USER && of(kind).containsKey(QuotaSubject.DEFAULT_USER.name()));
    }

    public List<Quota> all() {
        return Stream.concat(usersAndTopics.all().stream(), groups.all().stream())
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
        return commit(QuotaState.SET, quota);
    }

    public CompletableFuture<?> delete(QuotaSubject subject, Set<Limit> limits) {
        if (subject.kind() == QuotaSubject.Kind.GROUP && find(subject) == null) {
            // A record would raise the feature level, and so prevent a downgrade.
            return CompletableFuture.completedFuture(null);
        }
        Map<Limit, Long> removed = new EnumMap<>(Limit.class);
        limits.stream()
                .filter(limit -> limit.appliesTo(subject.kind()))
                .forEach(limit -> removed.put(limit, Limit.UNLIMITED));
        return commit(QuotaState.DELETE, new Quota(subject, removed));
    }

    /** Deletes a user's own quota, if it has one. */
    public CompletableFuture<?> deleteUser(String name) {
        Quota quota = of(QuotaSubject.Kind.USER).get(name);
        return quota == null || quota.subject().equals(QuotaSubject.DEFAULT_USER)
                ? CompletableFuture.completedFuture(null)
                : delete(quota.subject(), quota.limits().keySet());
    }

    private CompletableFuture<?> commit(byte type, Quota quota) {
        return log.commit(
                stateOf(quota.subject().kind()),
                new Encoder().int8(type).raw(quota.encode()).toBytes());
    }

    private QuotaState stateOf(QuotaSubject.Kind kind) {
        return kind == QuotaSubject.Kind.GROUP ? groups : usersAndTopics;
    }

    private Map<String, Quota> of(QuotaSubject.Kind kind) {
        return stateOf(kind).of(kind);
    }

    private void changed() {
        version.incrementAndGet();
        limitsUsersOrTopics = usersAndTopics.size() > 0;
    }
}
