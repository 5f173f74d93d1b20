package io.pharos.nameserver.roster;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreId;
import io.pharos.protocol.internal.roster.StoreRuns;
import io.pharos.protocol.route.Names;
import io.pharos.server.peer.BuildCheck;
import io.pharos.server.peer.Peers;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the registering brokers that run a Pharos release before 1.5. Their registrations look like those of Pharos 1.5: they
 * have a store id, and name no build. The name server therefore queries each such broker, once after each of its starts. A broker
 * that does not respond is accepted, because a name server need not be able to reach the brokers. Thread-safe; never blocks.
 */
public final class BrokerBuilds {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerBuilds.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_BROKERS = 10_000;

    private final Peers brokers;

    /** By the broker's address. */
    private final Map<String, Check> checks = new ConcurrentHashMap<>();

    /** {@code run} is the id of the store's run, which changes with each start; null if the broker names none. */
    private record Check(@Nullable String run, long connectionId, CompletableFuture<Optional<String>> refusal) {
        /** A refusal ends with its connection, because a broker that cannot write its store may keep its run after an upgrade. */
        boolean appliesTo(@Nullable String otherRun, long otherConnectionId) {
            return Objects.equals(run, otherRun)
                    && (connectionId == otherConnectionId
                            || refusal.getNow(Optional.empty()).isEmpty());
        }
    }

    public BrokerBuilds(Peers brokers) {
        this.brokers = brokers;
    }

    /** Completes with the refusal of a registration that has these fields, or empty if its broker is accepted. Never fails. */
    public CompletableFuture<Optional<String>> refusalOf(String address, ExtFields fields, long connectionId) {
        if (Build.isNamedIn(fields) || fields.get(StoreId.FIELD) == null || Names.addressProblem(address) != null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        StoreRuns.Run latest = StoreClaim.from(fields).runs().latest();
        String run = latest == null ? null : latest.id();
        Check check = checks.get(address);
        if (check == null || !check.appliesTo(run, connectionId)) {
            if (checks.size() >= MAX_BROKERS) {
                checks.clear();
            }
            check = new Check(run, connectionId, query(address));
            checks.put(address, check);
        }
        return check.refusal;
    }

    private CompletableFuture<Optional<String>> query(String address) {
        return BuildCheck.BROKER.refusalOf(brokers, address, TIMEOUT).handle((refusal, failure) -> {
            if (refusal == null) {
                return Optional.empty();
            }
            refusal.ifPresent(reason -> LOG.warn("broker refused reason=[{}]", reason));
            return refusal;
        });
    }
}
