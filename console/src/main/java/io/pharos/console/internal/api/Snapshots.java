package io.pharos.console.internal.api;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Topology;
import io.pharos.admin.internal.doctor.Doctor;
import io.pharos.admin.internal.doctor.Finding;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The reads that cover the whole cluster. */
final class Snapshots {
    static final Duration MAX_AGE = Duration.ofSeconds(2);
    private static final Duration DOCTOR_MAX_AGE = Duration.ofSeconds(5);

    final Snapshot<Partial<Topology>> topology;
    final Snapshot<Partial<List<TopicAdmin.Summary>>> userTopics;
    final Snapshot<Partial<List<TopicAdmin.Summary>>> allTopics;

    /** Includes system groups. */
    final Snapshot<Partial<List<GroupAdmin.Summary>>> groups;

    final Snapshot<List<Finding>> findings;

    Snapshots(AdminClient client) {
        topology = new Snapshot<>(client.clock(), MAX_AGE, () -> Topology.read(client));
        userTopics = new Snapshot<>(client.clock(), MAX_AGE, () -> new TopicAdmin(client).list(Scope.ALL, false));
        allTopics = new Snapshot<>(client.clock(), MAX_AGE, () -> new TopicAdmin(client).list(Scope.ALL, true));
        groups = new Snapshot<>(client.clock(), MAX_AGE, () -> new GroupAdmin(client).list(Scope.ALL, true));
        findings = new Snapshot<>(client.clock(), DOCTOR_MAX_AGE, () -> new Doctor(client).examine());
    }

    void invalidate() {
        Stream.<Snapshot<?>>of(topology, userTopics, allTopics, groups, findings)
                .forEach(Snapshot::invalidate);
    }
}
