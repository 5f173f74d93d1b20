package io.pharos.console.api;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.doctor.Doctor;
import io.pharos.admin.internal.doctor.Finding;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.group.GetLosses;
import io.pharos.protocol.internal.view.OwnView;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The reads that cover the whole cluster. */
final class ClusterReads {
    static final Duration MAX_AGE = Duration.ofSeconds(2);

    /** For the reads that query every group. */
    private static final Duration SLOW_MAX_AGE = Duration.ofSeconds(5);

    /** Warnings of losses come hours ahead, and cost a pass over all groups. */
    private static final Duration RISKS_MAX_AGE = Duration.ofSeconds(30);

    private static final int MAX_GROUP_PAGES = 16;

    final Snapshot<ClusterSnapshot> cluster;
    final Snapshot<Partial<List<TopicAdmin.Summary>>> userTopics;
    final Snapshot<Partial<List<TopicAdmin.Summary>>> allTopics;
    final Snapshot<Partial<List<String>>> groupNames;
    final Snapshot<Partial<List<GroupAdmin.Summary>>> userGroups;
    final Snapshot<Partial<List<GroupAdmin.Summary>>> allGroups;
    final Snapshot<List<Finding>> findings;
    final Snapshot<Inventory> inventory;
    final Snapshot<Map<String, List<GetLosses.Backlog>>> risks;

    /** The members that are down. */
    final Snapshot<List<Outcome>> deadGroups;

    private final AdminClient client;
    private final Snapshot<Boolean> hasClusterRight;
    private final Cache<Set<String>, Snapshot<Partial<List<GroupAdmin.Summary>>>> groupPages =
            Caffeine.newBuilder().maximumSize(MAX_GROUP_PAGES).build();

    ClusterReads(AdminClient client) {
        this.client = client;
        hasClusterRight = new Snapshot<>(client.clock(), MAX_AGE, () -> hasClusterRight(client));
        inventory = new Snapshot<>(client.clock(), MAX_AGE, () -> Inventory.read(client));
        risks = new Snapshot<>(client.clock(), RISKS_MAX_AGE, () -> GroupFacts.readRisks(client));
        cluster = new Snapshot<>(client.clock(), MAX_AGE, () -> ClusterSnapshot.read(client));
        userTopics = new Snapshot<>(client.clock(), MAX_AGE, () -> new TopicAdmin(client).list(Scope.ALL, false));
        allTopics = new Snapshot<>(client.clock(), MAX_AGE, () -> new TopicAdmin(client).list(Scope.ALL, true));
        groupNames = new Snapshot<>(client.clock(), MAX_AGE, () -> new GroupAdmin(client).names(Scope.ALL));
        userGroups = new Snapshot<>(client.clock(), SLOW_MAX_AGE, () -> new GroupAdmin(client).list(Scope.ALL, false));
        allGroups = new Snapshot<>(client.clock(), SLOW_MAX_AGE, () -> new GroupAdmin(client).list(Scope.ALL, true));
        findings = new Snapshot<>(client.clock(), SLOW_MAX_AGE, () -> new Doctor(client).examine(cluster.get()));
        deadGroups =
                new Snapshot<>(client.clock(), MAX_AGE, () -> members(client).failures(Scope.ALL));
    }

    Partial<List<GroupAdmin.Summary>> groups(Set<String> names) {
        return groupPages
                .get(
                        names,
                        absent -> new Snapshot<>(
                                client.clock(), MAX_AGE, () -> new GroupAdmin(client).list(Scope.ALL, names)))
                .get();
    }

    /** False for a user of the cluster that may see only some groups and topics. */
    boolean seesCluster() {
        return !client.hasOwnView() || hasClusterRight.get();
    }

    /** Brokers reduce a query for a change only if its user lacks that right, and they record no denial for it. */
    private static boolean hasClusterRight(AdminClient client) {
        Request query = new OwnView(new GetBrokerRuntimeInfo(), OwnView.Purpose.CHANGE);
        Collection<Boolean> isWhole = Survey.of(
                        client, Scope.ALL, broker -> broker.call(query).ext().get(OwnView.FIELD) == null)
                .value()
                .values();
        return !isWhole.isEmpty() && !isWhole.contains(false);
    }

    void invalidate() {
        Stream.<Snapshot<?>>of(
                        cluster,
                        userTopics,
                        allTopics,
                        groupNames,
                        userGroups,
                        allGroups,
                        findings,
                        inventory,
                        risks,
                        deadGroups)
                .forEach(Snapshot::invalidate);
        groupPages.invalidateAll();
    }

    /** Not cached, for a change. */
    static Roster members(AdminClient client) {
        return Roster.read(client);
    }
}
