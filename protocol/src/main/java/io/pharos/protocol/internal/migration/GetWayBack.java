package io.pharos.protocol.internal.migration;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * GET_WAY_BACK (31222): what it would mean if Apache RocketMQ took over this broker's store. Responses: 0 with a {@link Report}; 3
 * from Apache RocketMQ.
 */
public record GetWayBack() implements HeaderRequest {
    public static final RequestSpec<GetWayBack> SPEC = HeaderMapper.spec(31_222, "GET_WAY_BACK", GetWayBack.class);

    /** What a finding means for the operator. */
    public enum Kind {
        /** The command, or the stop that it prepares, takes care of it. */
        STEP,
        /** Messages would be lost until their consumers have finished them. */
        WAIT,
        /** Something would be lost unless the operator acts. */
        LOSS,
        /** Apache RocketMQ behaves differently. */
        DIFFERENCE
    }

    /** {@code subject} is the kind of state. */
    public record Finding(Kind kind, String subject, String text) {}

    /** {@code prepared} is whether each stop hands the pending messages over. */
    public record Report(boolean prepared, List<Finding> findings) {
        public byte[] encode() {
            return JsonMapper.SORTED.encode(this);
        }

        public static Report decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("way back", body, Report.class);
        }
    }
}
