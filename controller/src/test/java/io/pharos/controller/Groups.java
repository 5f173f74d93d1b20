package io.pharos.controller;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Identity;
import java.util.List;

/** Group states for tests. Replica N has the token tN, the address host:N and the incarnation 10 N. */
final class Groups {
    static final long EPOCH = 5;

    private Groups() {}

    static GroupReplica sure(long id) {
        return new GroupReplica(id, "t" + id, "host:" + id, 10 * id, true, false, 2);
    }

    static GroupReplica unsure(long id) {
        return sure(id).with(true, true);
    }

    static GroupReplica outside(long id) {
        return sure(id).with(false, false);
    }

    /** A group at feature level 2 that needs two replicas in sync. */
    static BrokerGroupState group(long masterId, GroupReplica... members) {
        return new BrokerGroupState("c", "g", 1, 7, masterId, EPOCH, 9, 2, List.of(members), 2);
    }

    static Identity identity(long id, long incarnation, long intactSince) {
        return new Identity("c", "g", "t" + id, "host:" + id, incarnation, intactSince, 2, 2_000);
    }

    static List<Long> set(BrokerGroupState group) {
        return group.syncStateSet().stream().map(GroupReplica::id).toList();
    }
}
