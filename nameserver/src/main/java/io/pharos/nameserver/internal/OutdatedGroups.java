package io.pharos.nameserver.internal;

import io.pharos.base.Clock;
import io.pharos.nameserver.kv.KvStore;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.roster.RefusedBroker;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.Subject;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** What the tools need to bring an outdated group up to date: where its brokers run, and which topics were deleted without it. Thread-safe. */
public final class OutdatedGroups {
    /** A refused broker tries again within 30 s. */
    private static final Duration REFUSAL_LIFETIME = Duration.ofSeconds(90);

    private static final int MAX_REFUSALS = 256;

    private final Clock clock;
    /** The oldest first. */
    private final Map<RefusedBroker, Refusal> refusals = new LinkedHashMap<>();
    /** The records that are not stored yet, by namespace and key. */
    private final Map<String, Map<String, Long>> deletions = new ConcurrentHashMap<>();

    private record Refusal(StoreClaim claim, long nanos) {}

    OutdatedGroups(Clock clock) {
        this.clock = clock;
    }

    /** Remembers a broker, and returns the response to its registration. */
    synchronized StoreClaimRefused refuse(BrokerIdentity broker, StoreClaim claim) {
        refusals.keySet()
                .removeIf(known -> known.address().equals(broker.address())
                        || (known.name().equals(broker.brokerName()) && known.id() == broker.brokerId()));
        if (refused().size() < MAX_REFUSALS && Names.addressProblem(broker.address()) == null) {
            refusals.put(
                    new RefusedBroker(broker.brokerName(), broker.brokerId(), broker.address()),
                    new Refusal(claim, clock.monotonicNanos()));
        }
        String name = Quoted.bounded(broker.brokerName());
        return new StoreClaimRefused(
                "broker " + name + " has missed a deletion or a change of rights since it was drained or"
                        + " removed; bring it up to date with 'pharos undrain " + name + "'");
    }

    synchronized List<RefusedBroker> refused() {
        refusals.values().removeIf(refusal -> clock.monotonicNanos() - refusal.nanos > REFUSAL_LIFETIME.toNanos());
        return List.copyOf(refusals.keySet());
    }

    /** Selects the stores of a group's refused brokers. If its master has not tried to register here, it may have any store. */
    synchronized Predicate<String> waitingStores(String group) {
        if (refused().stream().noneMatch(broker -> broker.name().equals(group) && broker.id() == 0)) {
            return store -> true;
        }
        List<StoreClaim> claims = refusals.entrySet().stream()
                .filter(refusal -> refusal.getKey().name().equals(group))
                .map(refusal -> refusal.getValue().claim)
                .toList();
        // Under a controller, a replica that is down now follows the admitted master later.
        return store -> claims.stream().anyMatch(claim -> claim.origin() != 0 || store.equals(claim.id()));
    }

    /** Covers {@code mqadmin}, and users who may delete a topic but not write to the key-value store. */
    void missedDeletion(String group, String topic) {
        Map<String, Long> records =
                deletions.computeIfAbsent(Subject.namespace(group), first -> new ConcurrentHashMap<>());
        records.put(
                records.size() < Subject.MAX_RECORDS
                        ? Subject.Type.DELETED_TOPIC.of(topic).key()
                        : Subject.INCOMPLETE,
                clock.wallMillis());
    }

    /** Stores the missed deletions. Blocks on disk I/O. */
    public void save(KvStore kv) throws IOException {
        for (Map.Entry<String, Map<String, Long>> group : deletions.entrySet()) {
            for (Map.Entry<String, Long> deletion : group.getValue().entrySet()) {
                boolean fits = kv.namespace(group.getKey()).orElse(Map.of()).size() < Subject.MAX_RECORDS;
                kv.put(
                        group.getKey(),
                        fits ? deletion.getKey() : Subject.INCOMPLETE,
                        deletion.getValue().toString());
                group.getValue().remove(deletion.getKey(), deletion.getValue());
            }
        }
    }
}
