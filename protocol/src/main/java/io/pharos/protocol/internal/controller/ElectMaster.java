package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * CONTROLLER_ELECT_MASTER (1002): an operator moves the master role. Responses: 0 with {@link #reply}; 2007 from a
 * controller that is not the leader; 2008 for an unknown group; 2012 if the replica cannot be elected.
 *
 * @param brokerId negative for the best member of the sync state set
 * @param force an extension: also elect a replica that may lack confirmed messages
 */
public record ElectMaster(
        String brokerName, @Field(orElse = "-1") long brokerId, boolean force) implements HeaderRequest {
    /** Response code CONTROLLER_BROKER_METADATA_NOT_EXIST: the controller does not know the broker group. */
    public static final int UNKNOWN_GROUP = 2008;

    /** Response code CONTROLLER_ELECT_MASTER_FAILED: the election failed. */
    public static final int FAILED = 2012;

    public static final RequestSpec<ElectMaster> SPEC =
            HeaderMapper.spec(1002, "CONTROLLER_ELECT_MASTER", ElectMaster.class);

    private record Body(String cluster, String brokerName, SortedMap<Long, String> brokerAddrs) {}

    /** The fields {@code masterBrokerId}, {@code masterAddress}, {@code masterEpoch}, and the group's members. */
    public static Reply reply(BrokerGroupState group) {
        GroupReplica master = group.master();
        SortedMap<Long, String> addresses = new TreeMap<>();
        group.members().forEach(member -> addresses.put(member.id(), member.address()));
        return Reply.ok(
                ExtFields.builder()
                        .put("masterBrokerId", group.masterId())
                        .put("masterAddress", master == null ? null : master.address())
                        .put("masterEpoch", group.masterEpoch())
                        .put("syncStateSetEpoch", group.setEpoch())
                        .build(),
                JsonMapper.LENIENT.encode(new Body(group.cluster(), group.name(), addresses)));
    }
}
