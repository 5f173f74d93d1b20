package io.pharos.broker.replication.stream;

import io.pharos.broker.core.statelog.GroupLevel;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.OpenReplication;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A master's knowledge of its slaves' feature levels. It refuses slaves that are too old. Apache RocketMQ's slaves do not
 * count, because they apply no state records at any level. Thread-safe.
 */
public final class ReplicaLevels {
    private final GroupLevel level;
    private final Consumer<OpenReplication> remember;
    private final Map<Long, OpenReplication> latest = new ConcurrentHashMap<>();

    /** {@code remember} is given each slave of a supported build that connects, also one below the group's level. */
    public ReplicaLevels(GroupLevel level, Consumer<OpenReplication> remember) {
        this.level = level;
        this.remember = remember;
    }

    /** Records the level of a slave that opens a session, and refuses it if it is too old. May block. */
    void admit(OpenReplication slave) {
        if (!slave.build().isSupported()) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, Build.refusalOf("broker " + slave.address()));
        }
        level.admit(inUse -> {
            latest.put(slave.id(), slave);
            remember.accept(slave);
            check(slave, inUse);
        });
    }

    /** A new master may apply a higher level after it has admitted a slave. */
    void recheck(long id) {
        OpenReplication slave = latest.get(id);
        if (slave != null) {
            check(slave, level.inUse());
        }
    }

    private static void check(OpenReplication slave, int inUse) {
        Build build = slave.build();
        if (build.featureLevel() < inUse) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "replica " + slave.id() + " supports feature level " + build.featureLevel()
                            + ", and the group uses level " + inUse + "; upgrade that replica");
        }
    }

    /** The other members of a group under a controller. A session may be newer than the controller's record, so it counts first. */
    public List<GroupLevel.Peer> peersIn(@Nullable BrokerGroupState group) {
        return group == null
                ? List.of()
                : group.members().stream()
                        .filter(member -> member.id() != group.masterId())
                        .map(member -> new GroupLevel.Peer(
                                "replica " + member.id() + " at " + member.address(),
                                levelOf(member),
                                "run 'pharos replica remove " + group.name() + " " + member.id() + "'"))
                        .toList();
    }

    private int levelOf(GroupReplica member) {
        OpenReplication slave = latest.get(member.id());
        return slave != null && slave.incarnation() >= member.incarnation()
                ? slave.build().featureLevel()
                : member.featureLevel();
    }
}
