package io.pharos.broker.admin.catalog;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.state.registration.StoreIdentity;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.StoreId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The roster as this broker has last read it, and its own entry there. It gives the name servers the groups that they have lost.
 * Those are only in memory, so that a copied directory tells no other cluster of them. One thread uses it.
 */
final class RosterView {
    static final String FOREIGN_STORE =
            "this store has run under other name servers, and this cluster has had its group at another address,"
                    + " so it counts as a copy; correct namesrvAddr, or to use it here, delete its files "
                    + HomeCluster.FILE + " and " + StoreId.COPY_FILE + ", and restart it";

    private static final Logger LOG = LoggerFactory.getLogger(RosterView.class);

    /** Bounds a registration. The next round carries the others. */
    private static final int MAX_CARRIED = 20;

    private final ClusterDirectory directory;
    private final CatalogSources sources;
    private final HomeCluster home;
    private final Map<String, RosterEntry> remembered = new TreeMap<>();
    private Map<String, RosterEntry> current = Map.of();
    private List<RosterEntry> carried = List.of();
    private volatile boolean isForeign;

    RosterView(ClusterDirectory directory) {
        this.directory = directory;
        sources = directory.sources();
        home = new HomeCluster(sources.storeDirectory());
    }

    /**
     * Reads the roster.
     *
     * @param hasOtherMaster whether this broker is a master, and the name servers list another one for its group
     * @param peers see {@link HomeCluster.Place}
     */
    void refresh(boolean hasOtherMaster, List<String> peers) {
        current = directory.roster();
        BrokerConfig config = sources.context().config().get();
        StoreIdentity store = sources.nameServers().store();
        HomeCluster.Place place = new HomeCluster.Place(config.list(BrokerKeys.NAMESRV_ADDR), config.address(), peers);
        // Apache RocketMQ's name servers cannot refuse a copy, or tell a store that has moved from one.
        boolean hasRival = hasOtherMaster || (home.returnsAsCopy(place) && directory.keepsRoster());
        long id = config.get(ReplicationKeys.CONTROLLER_MODE) ? -1 : config.get(ReplicationKeys.BROKER_ID);
        HomeCluster.Claim claim = new HomeCluster.Claim(place, sources.self(), id, store.id());
        if (!store.isChosen() && home.isCopy(claim, current.values(), hasRival)) {
            isForeign = true;
            store.claimCopy();
            LOG.error("store belongs to another cluster last=[{}] reason=[{}]", home.last(), FOREIGN_STORE);
            return;
        } else if (home.hasMovedTo(place)) {
            remembered.clear();
        }
        home.settle(place);
        remembered.putAll(current);
        carryForgotten();
    }

    private void carryForgotten() {
        List<RosterEntry> forgotten = remembered.values().stream()
                .filter(group -> !current.containsKey(group.name())
                        && !group.name().equals(sources.self())
                        && !group.replicas().isEmpty())
                .limit(MAX_CARRIED)
                .toList();
        if (!forgotten.equals(carried)) {
            carried = forgotten;
            sources.nameServers().store().carry(forgotten);
            if (!forgotten.isEmpty()) {
                sources.nameServers().changed();
            }
        }
    }

    /** No name server has responded. */
    void lost() {
        current = Map.of();
    }

    /** Whether this store takes no part in this cluster for the rest of the run. Thread-safe. */
    boolean isForeign() {
        return isForeign;
    }

    /** By name; empty without a name server, and with those of Apache RocketMQ. */
    Map<String, RosterEntry> roster() {
        return current;
    }

    /** The other members in the present roster. */
    Stream<String> members() {
        return current.values().stream()
                .filter(group -> group.state() == RosterEntry.State.MEMBER)
                .map(RosterEntry::name)
                .filter(name -> !name.equals(sources.self()));
    }

    /** The other groups that may have a change: the members, and those of the given ones that the roster lacks. */
    Stream<String> membersWith(Collection<String> known) {
        return Stream.concat(
                members(), known.stream().filter(name -> !current.containsKey(name) && !name.equals(sources.self())));
    }

    /** Whether a master has the store that the roster has recorded for its group. */
    boolean isConfirmed(String group, String address) {
        RosterEntry entry = remembered.get(group);
        return entry == null || (entry.lostStore() == null && entry.replicas().containsValue(address));
    }

    /** Whether this group waits for its undrain. */
    boolean isOutdated() {
        RosterEntry own = current.get(sources.self());
        return own != null && own.state() == RosterEntry.State.OUTDATED;
    }
}
