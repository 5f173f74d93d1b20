package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.DeleteTopic;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetKvListByNamespace;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.KvTable;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the name servers know about this broker's cluster. Its methods block. */
record ClusterDirectory(CatalogSources sources, Calls calls) {
    private String cluster() {
        return sources.context().config().get().identity().cluster();
    }

    /**
     * What the name servers list.
     *
     * @param masters the broker group of each registered master but this broker, by address
     * @param peers the addresses of the other registered replicas of this group
     * @param hasAny whether a name server has responded
     * @param hasAll whether each has
     */
    record Listing(Map<String, String> masters, List<String> peers, boolean hasAny, boolean hasAll) {}

    Listing listing() {
        List<ClusterInfo> views = calls.toNameServers(new GetBrokerClusterInfo())
                .map(ClusterInfo::decode)
                .toList();
        Map<String, String> masters = new TreeMap<>();
        views.stream()
                .flatMap(view -> view.brokers().values().stream())
                .filter(group -> group.cluster().equals(cluster()))
                .forEach(group -> Optional.ofNullable(group.addresses().get(0L))
                        .ifPresent(address -> masters.put(address, group.brokerName())));
        String own = sources.context().config().get().address();
        masters.remove(own);
        return new Listing(
                masters,
                views.stream()
                        .flatMap(view -> Stream.ofNullable(view.brokers().get(sources.self())))
                        .flatMap(group -> group.addresses().values().stream())
                        .filter(address -> !address.equals(own))
                        .toList(),
                !views.isEmpty(),
                !views.isEmpty()
                        && views.size() >= sources.nameServers().forLookups().size());
    }

    /** By name. Apache RocketMQ's name servers keep none. */
    Map<String, RosterEntry> roster() {
        return calls.toNameServers(new GetBrokerRoster())
                .flatMap(body -> BrokerRoster.decode(body).groups().stream())
                .filter(group -> group.cluster().equals(cluster()))
                .collect(Collectors.toMap(RosterEntry::name, group -> group, RosterEntry::later));
    }

    boolean keepsRoster() {
        return calls.toNameServers(new GetBrokerRoster()).findAny().isPresent();
    }

    /** This group's name, and the one before its last rename. The roster has the store under that one until the broker registers. */
    Stream<String> ownNames(Map<String, RosterEntry> roster) {
        String self = sources.self();
        String store = sources.nameServers().store().id();
        Stream<String> former = roster.values().stream()
                .flatMap(group -> group.name().equals(self)
                        ? Stream.ofNullable(group.formerName()).map(name -> name.substring(name.indexOf('/') + 1))
                        : Stream.of(group.name()).filter(name -> group.stores().containsValue(store)));
        return Stream.concat(Stream.of(self), former).distinct();
    }

    /** The latest time of each note in a namespace of {@link NoteKeys}. */
    Map<String, Long> notes(String namespace) {
        return calls.toNameServers(new GetKvListByNamespace(namespace))
                .flatMap(body -> KvTable.decode(body).table().entrySet().stream())
                .filter(note -> !note.getKey().equals(NoteKeys.DRAINED)
                        && NoteKeys.millisOf(note.getValue()).isPresent())
                .collect(Collectors.toMap(Map.Entry::getKey, note -> Long.valueOf(note.getValue()), Math::max));
    }

    /** A name server that denies this keeps a note that no longer has an effect here. */
    void deleteNote(String namespace, String key) {
        var unused = calls.toNameServers(new DeleteKvConfig(namespace, key));
    }

    /** Apache RocketMQ's name servers keep the route of a topic that a broker no longer registers. Another group's route must stay. */
    void deleteOwnRoute(String topic) {
        List<String> holders = calls.toNameServers(new GetRouteInfo(topic, true, false, null))
                .flatMap(body -> RouteCodec.decode(body).queues().stream())
                .map(QueueData::brokerName)
                .distinct()
                .toList();
        if (holders.equals(List.of(sources.self())) && roster().isEmpty()) {
            var unused = calls.toNameServers(new DeleteTopic(topic, cluster()));
        }
    }
}
