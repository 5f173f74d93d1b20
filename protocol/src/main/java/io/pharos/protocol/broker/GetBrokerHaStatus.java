package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import java.util.List;

/**
 * GET_BROKER_HA_STATUS (907): the replicas of the broker's commit log and their progress.
 *
 * <p>Responses: 0 with {@link Answer} as the body. Source: Apache RocketMQ's {@code AdminBrokerProcessor}.
 */
public record GetBrokerHaStatus() implements Request {
    public static final RequestSpec<GetBrokerHaStatus> SPEC =
            HeaderMapper.spec(907, "GET_BROKER_HA_STATUS", GetBrokerHaStatus.class);

    @Override
    public RequestSpec<GetBrokerHaStatus> spec() {
        return SPEC;
    }

    private record Body(
            List<String> haConnectionInfo, int inSyncSlaveNums, boolean master, long masterCommitLogMaxOffset) {}

    /**
     * The response of a master without slaves. Source: Apache RocketMQ's {@code HARuntimeInfo}.
     *
     * @param logEnd the offset after the last byte of the commit log
     */
    public record Answer(long logEnd) {

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(new Body(List.of(), 0, true, logEnd));
        }
    }
}
