package io.pharos.app.apply;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.compare.SharedTables;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a file can describe of one broker group, without system topics and groups, and without the accounts of files.
 *
 * @param quotas null if the broker does not support them
 */
record DeclarableState(
        BrokerClient broker,
        Map<String, TopicConfig> topics,
        Map<String, GroupConfig> groups,
        Map<String, UserDetails> users,
        @Nullable Map<QuotaSubject, Quota> quotas) {
    /**
     * Throws unless every registered master responds, because a partial view would give a wrong file or plan. One name server is
     * enough, because brokers register with all.
     */
    static Survey<DeclarableState> read(Roster members, Scope scope) {
        Survey<DeclarableState> all =
                Survey.of(members, scope, DeclarableState::of).ignoringNameServers();
        all.partial()
                .ignoring(members.withoutMaster(scope).stream()
                        .map(RosterEntry::name)
                        .toList())
                .requireComplete();
        all.requireOneCluster();
        return all;
    }

    /** A sentence for each group of these brokers' cluster that has no master, and was not drained. */
    static List<String> missing(Roster members, List<DeclarableState> present) {
        String cluster = present.isEmpty() ? null : present.get(0).broker.ref().cluster();
        return members.failuresOfChange(new Scope(cluster, List.of())).stream()
                .map(Outcome::detail)
                .toList();
    }

    static DeclarableState of(BrokerClient broker) {
        SharedTables tables = SharedTables.read(broker, SharedTables.userTopics(broker));
        return new DeclarableState(broker, tables.topics(), tables.groups(), tables.users(), tables.quotas());
    }

    String name() {
        return broker.name();
    }

    Map<QuotaSubject, Quota> quotasOrNone() {
        return quotas == null ? Map.of() : quotas;
    }

    Set<FileItem> subjects() {
        return Stream.of(
                        topics.keySet().stream().map(name -> new FileItem(CatalogKind.TOPIC, name)),
                        groups.keySet().stream().map(name -> new FileItem(CatalogKind.GROUP, name)),
                        users.keySet().stream().map(name -> new FileItem(CatalogKind.USER, name)),
                        quotasOrNone().keySet().stream().map(FileItem::of))
                .flatMap(subjects -> subjects)
                .collect(Collectors.toSet());
    }
}
