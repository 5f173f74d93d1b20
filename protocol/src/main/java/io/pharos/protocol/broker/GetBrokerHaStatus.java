package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;

/**
 * GET_BROKER_HA_STATUS (907): the replicas of the broker's commit log and their progress.
 *
 * <p>Responses: 0 with {@link Answer} as the body. Source: Apache RocketMQ's {@code AdminBrokerProcessor}.
 */
public record GetBrokerHaStatus() implements Request {
    public static final RequestSpec<GetBrokerHaStatus> SPEC =
            new RequestSpec<>(907, "GET_BROKER_HA_STATUS", GetBrokerHaStatus::decode);

    private static GetBrokerHaStatus decode(Command ignored) {
        return new GetBrokerHaStatus();
    }

    @Override
    public RequestSpec<GetBrokerHaStatus> spec() {
        return SPEC;
    }

    /**
     * The response of a master without slaves. Source: Apache RocketMQ's {@code HARuntimeInfo}.
     *
     * @param logEnd the offset after the last byte of the commit log
     */
    public record Answer(long logEnd) {

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                json.writeArrayFieldStart("haConnectionInfo");
                json.writeEndArray();
                json.writeNumberField("inSyncSlaveNums", 0);
                json.writeBooleanField("master", true);
                json.writeNumberField("masterCommitLogMaxOffset", logEnd);
                json.writeEndObject();
            });
        }
    }
}
