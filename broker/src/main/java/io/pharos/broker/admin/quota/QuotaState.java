package io.pharos.broker.admin.quota;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Quotas as replicated state. Those of consumer groups are a component of their own, with a higher feature level. */
abstract sealed class QuotaState implements EncodedComponent {
    static final byte SET = 1;
    static final byte DELETE = 2;

    private final Map<QuotaSubject.Kind, Map<String, Quota>> quotas = new EnumMap<>(QuotaSubject.Kind.class);
    private final Runnable onChange;

    /** The quotas of users and topics. */
    static final class OfUsersAndTopics extends QuotaState {
        OfUsersAndTopics(Runnable onChange) {
            super(onChange);
        }

        @Override
        public String name() {
            return "quotas";
        }

        @Override
        public int featureLevel() {
            return QuotaTable.FEATURE_LEVEL;
        }
    }

    /** The quotas of consumer groups. */
    static final class OfGroups extends QuotaState {
        private static final int FEATURE_LEVEL = 3;

        OfGroups(Runnable onChange) {
            super(onChange);
        }

        @Override
        public String name() {
            return "groupquotas";
        }

        @Override
        public int featureLevel() {
            return FEATURE_LEVEL;
        }
    }

    private QuotaState(Runnable onChange) {
        this.onChange = onChange;
        for (QuotaSubject.Kind kind : QuotaSubject.Kind.values()) {
            quotas.put(kind, new ConcurrentHashMap<>());
        }
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends("Quotas", "None applies.");
    }

    /** The quotas of a kind by name, as a live, thread-safe view. */
    Map<String, Quota> of(QuotaSubject.Kind kind) {
        return Objects.requireNonNull(quotas.get(kind));
    }

    int size() {
        return quotas.values().stream().mapToInt(Map::size).sum();
    }

    List<Quota> all() {
        return quotas.values().stream()
                .flatMap(byName -> byName.values().stream())
                .sorted(Comparator.comparing(Quota::subject))
                .toList();
    }

    /** A record is a type and a quota in JSON. A deletion's values have no meaning. */
    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        int type = in.kind("quota", SET, DELETE);
        Quota given = Quota.decode(in.rest());
        Map<String, Quota> table = of(given.subject().kind());
        Quota before = table.getOrDefault(given.subject().name(), given);
        Quota after = type == SET
                ? before.with(given.limits())
                : before.without(given.limits().keySet());
        if (after.limits().isEmpty()) {
            table.remove(given.subject().name());
        } else {
            table.put(given.subject().name(), after);
        }
        onChange.run();
    }

    @Override
    public SnapshotFormat format() {
        return SnapshotFormat.unversioned(name());
    }

    @Override
    public void load(@Nullable Decoder in) {
        quotas.values().forEach(Map::clear);
        if (in != null) {
            for (Quota quota : Quota.decodeAll(in.rest())) {
                of(quota.subject().kind()).put(quota.subject().name(), quota);
            }
        }
        onChange.run();
    }

    @Override
    public Snapshot snapshot() {
        List<Quota> captured = all();
        return () -> Quota.encodeAll(captured);
    }
}
