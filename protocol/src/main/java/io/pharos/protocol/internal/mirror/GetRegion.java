package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.replication.Wire;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * GET_REGION (31200): a replica asks another one which region is active. Responses: 0 with a {@link Report}; 14 from a
 * broker without {@code mirrorRegion}.
 */
public record GetRegion() implements HeaderRequest {
    public static final RequestSpec<GetRegion> SPEC = HeaderMapper.spec(31_200, "GET_REGION", GetRegion.class);

    /**
     * What a replica knows.
     *
     * @param region its own
     * @param active the latest that it knows; null if it knows none
     * @param master the master's address, if that is in its own region; otherwise empty
     * @param members the addresses of the replicas in its own region
     * @param hasRecords whether its log has records
     * @param admitsCaller whether the caller could follow it as a standby
     */
    public record Report(
            String group,
            String region,
            @Nullable ActiveRegion active,
            String master,
            long masterEpoch,
            List<String> members,
            boolean hasRecords,
            boolean admitsCaller) {
        public Report admitting(boolean admitted) {
            return new Report(group, region, active, master, masterEpoch, members, hasRecords, admitted);
        }

        public byte[] encode() {
            return Wire.encode(this, BinaryMapper::write);
        }

        public static Report decode(ByteBuffer body) {
            return Wire.decode("GET_REGION response", body, Report.class);
        }
    }
}
