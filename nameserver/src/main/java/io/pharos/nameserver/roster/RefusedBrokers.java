package io.pharos.nameserver.roster;

import io.pharos.base.Clock;
import io.pharos.nameserver.roster.RosterState.Reason;
import io.pharos.nameserver.roster.RosterState.Refusal;
import io.pharos.protocol.internal.roster.BrokerRoster.Clone;
import io.pharos.protocol.internal.roster.RefusedBroker;
import io.pharos.remoting.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The brokers that were refused lately. They are in no route, so the tools find them only here. Thread-safe. */
final class RefusedBrokers {
    /** A refused broker registers again within 30 s. */
    private static final Duration LIFETIME = Duration.ofSeconds(90);

    private final Clock clock;

    /** By address, the oldest first. */
    private final Map<String, Attempt> attempts = new LinkedHashMap<>();

    /** {@code originals} has the time at which each had last received something before the first refusal. */
    private record Attempt(
            Applicant applicant, Refusal refusal, Connection connection, Map<Connection, Long> originals, long nanos) {
        boolean isCopy() {
            return refusal.reason() != Reason.NEEDS_UNDRAIN;
        }
    }

    RefusedBrokers(Clock clock) {
        this.clock = clock;
    }

    private Stream<Attempt> current() {
        attempts.values()
                .removeIf(attempt -> clock.monotonicNanos() - attempt.nanos > LIFETIME.toNanos()
                        || (attempt.isCopy() && !attempt.connection.isOpen()));
        return attempts.values().stream();
    }

    /** Records the refusal of a copy, with the connections of its running original, or that of a group that needs an undrain. */
    synchronized void add(Applicant applicant, Refusal refusal, Connection connection, List<Connection> original) {
        boolean fits = current().count() < RosterState.MAX_GROUPS;
        Attempt earlier = attempts.remove(applicant.address());
        Map<Connection, Long> originals = new HashMap<>(earlier == null ? Map.of() : earlier.originals);
        original.forEach(each -> originals.putIfAbsent(each, each.heardNanos()));
        if (fits || earlier != null) {
            attempts.put(
                    applicant.address(),
                    new Attempt(applicant, refusal, connection, originals, clock.monotonicNanos()));
        }
    }

    synchronized void remove(String address) {
        attempts.remove(address);
    }

    /** Whether the original of a possible copy has sent something since the first refusal, so that it was no dead process. */
    synchronized boolean hasLiveOriginal(String address) {
        return current()
                .filter(attempt -> attempt.applicant.address().equals(address))
                .flatMap(attempt -> attempt.originals.entrySet().stream())
                .anyMatch(original -> original.getKey().heardNanos() != original.getValue());
    }

    synchronized List<Clone> copies() {
        return current()
                .filter(Attempt::isCopy)
                .map(copy -> new Clone(copy.applicant.name(), copy.applicant.address(), copy.refusal.group()))
                .toList();
    }

    /** The latest applicant for each broker id of the groups that need an undrain. */
    private synchronized List<Applicant> waiting() {
        Map<String, Applicant> latest = new LinkedHashMap<>();
        current()
                .filter(attempt -> !attempt.isCopy())
                .map(Attempt::applicant)
                .forEach(applicant -> latest.put(applicant.broker().brokerId() + " " + applicant.name(), applicant));
        return List.copyOf(latest.values());
    }

    List<RefusedBroker> waitingIn(Predicate<String> groups) {
        return waiting().stream()
                .filter(broker -> groups.test(broker.name()))
                .map(broker -> new RefusedBroker(broker.name(), broker.broker().brokerId(), broker.address()))
                .toList();
    }

    /** Selects the stores that wait for a group's undrain. If its master has not tried to register here, it may have any store. */
    Predicate<String> waitingStores(String group) {
        List<Applicant> brokers =
                waiting().stream().filter(broker -> broker.name().equals(group)).toList();
        // Under a controller, a replica that is down now follows the admitted master later.
        return store -> brokers.stream().noneMatch(Applicant::isMaster)
                || brokers.stream()
                        .map(Applicant::claim)
                        .anyMatch(claim -> claim.origin() != 0 || store.equals(claim.id()));
    }
}
