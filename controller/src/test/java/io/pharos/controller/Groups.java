package io.pharos.controller;

import io.pharos.protocol.internal.controller.GroupState;
import io.pharos.protocol.internal.controller.Member;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Identity;
import java.util.List;

/** Group states for tests. Replica N has the token tN, the address host:N and the incarnation 10 N. */
final class Groups {
    static final long EPOCH = 5;

    private Groups() {}

    static Member sure(long id) {
        return new Member(id, "t" + id, "host:" + id, 10 * id, true, false, 2);
    }

    static Member unsure(long id) {
        return sure(id).with(true, true);
    }

    static Member outside(long id) {
        return sure(id).with(false, false);
    }

    /** A group at feature level 2 that needs two replicas in sync. */
    static GroupState group(long masterId, Member... members) {
        return new GroupState("c", "g", 1, 7, masterId, EPOCH, 9, 2, List.of(members), 2);
    }

    static Identity identity(long id, long incarnation, long intactSince) {
        return new Identity("c", "g", "t" + id, "host:" + id, incarnation, intactSince, 2, 2_000);
    }

    static List<Long> set(GroupState group) {
        return group.syncStateSet().stream().map(Member::id).toList();
    }
}
