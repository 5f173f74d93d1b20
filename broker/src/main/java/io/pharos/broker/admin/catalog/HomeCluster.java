package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.roster.RosterEntry;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a store that comes from other name servers to a cluster which has its replica already, such as a staging copy with
 * production's {@code namesrvAddr}. A cluster that has moved with its roster knows the store at its former address. One thread uses it.
 */
final class HomeCluster {
    static final String FILE = "last-cluster";
    private static final int MAX_PEERS = 16;

    private final LocalFile<Place> file;

    /**
     * Where a store runs. The stored addresses are only compared, and never connected to.
     *
     * @param peers the other replicas of its group that have been registered beside it; null for none
     * @param origin where it ran before its name servers and its address changed at once, as those of a copy do; null if they never did
     */
    record Place(
            List<String> nameServers,
            String address,
            @Nullable List<String> peers,
            @Nullable Origin origin) {
        Place(List<String> nameServers, String address, @Nullable List<String> peers) {
            this(nameServers, address, peers, null);
        }

        Place(List<String> nameServers, String address) {
            this(nameServers, address, null);
        }

        List<String> knownPeers() {
            return peers == null ? List.of() : peers;
        }
    }

    record Origin(List<String> nameServers, String address) {
        boolean hasNameServerOf(Place place) {
            return !Collections.disjoint(nameServers, place.nameServers);
        }
    }

    /** {@code store} is null if it has no id, and {@code brokerId} is -1 if a controller assigns it. */
    record Claim(
            Place place,
            String name,
            long brokerId,
            @Nullable String store) {}

    HomeCluster(Path directory) {
        file = new LocalFile<>(directory, FILE, Place.class, new Place(List.of(), ""));
    }

    Place last() {
        return file.stored();
    }

    /** Whether none of these name servers was one of the store's last run. */
    boolean hasMovedTo(Place place) {
        return !last().nameServers.isEmpty() && Collections.disjoint(last().nameServers, place.nameServers);
    }

    /** Whether the store brings the address that it has got elsewhere to the name servers that it came from. */
    boolean returnsAsCopy(Place place) {
        Origin origin = last().origin;
        return origin != null
                && hasMovedTo(place)
                && origin.hasNameServerOf(place)
                && place.address.equals(last().address)
                && !place.address.equals(origin.address);
    }

    /** {@code hasRival}: the cluster has or had another broker in this one's place, whatever the roster says. */
    boolean isCopy(Claim claim, Collection<RosterEntry> roster, boolean hasRival) {
        List<RosterEntry> groups = roster.stream()
                .filter(group -> group.state() == RosterEntry.State.MEMBER)
                .filter(group -> group.stores().containsValue(claim.store)
                        || (group.name().equals(claim.name) && group.replicas().containsKey(claim.brokerId)))
                .toList();
        return hasMovedTo(claim.place)
                && (hasRival || !groups.isEmpty())
                && groups.stream().noneMatch(group -> isKnownTo(group, claim))
                // Its whole group has got other name servers.
                && Collections.disjoint(last().knownPeers(), claim.place.knownPeers());
    }

    private boolean isKnownTo(RosterEntry group, Claim claim) {
        return group.replicas().entrySet().stream()
                .anyMatch(replica -> replica.getValue().equals(claim.place.address)
                        || (replica.getValue().equals(last().address)
                                && claim.store != null
                                && claim.store.equals(group.stores().get(replica.getKey()))));
    }

    /** A peer is remembered while it is down, as long as the name servers stay. */
    void settle(Place place) {
        Stream<String> earlier = hasMovedTo(place) ? Stream.empty() : last().knownPeers().stream();
        List<String> peers = Stream.concat(place.knownPeers().stream(), earlier)
                .distinct()
                .limit(MAX_PEERS)
                .sorted()
                .toList();
        file.store(new Place(place.nameServers, place.address, peers.isEmpty() ? null : peers, originAt(place)));
    }

    private @Nullable Origin originAt(Place place) {
        Place last = last();
        if (last.origin != null && last.origin.hasNameServerOf(place)) {
            return null;
        }
        return hasMovedTo(place) && !place.address.equals(last.address)
                ? new Origin(last.nameServers, last.address)
                : last.origin;
    }
}
