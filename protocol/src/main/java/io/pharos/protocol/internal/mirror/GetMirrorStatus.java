package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.replication.Wire;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * GET_MIRROR_STATUS (31201): a replica's part in mirroring, for tools. Responses: 0 with a {@link Status}; 14 from a broker
 * without {@code mirrorRegion}.
 */
public record GetMirrorStatus() implements HeaderRequest {
    public static final RequestSpec<GetMirrorStatus> SPEC =
            HeaderMapper.spec(31_201, "GET_MIRROR_STATUS", GetMirrorStatus.class);

    /** Names a broker's region in its runtime info. */
    public static final String REGION_KEY = "pharosMirrorRegion";

    /** What a replica does. */
    public enum Role {
        MASTER,
        SLAVE,
        STANDBY
    }

    /**
     * The response.
     *
     * @param id at its region's controllers; 0 before they have given one
     * @param movingTo the region for which the log is sealed; empty if it is not
     * @param problem why it does not do its job; empty if it does
     * @param standbys as a master sees them; empty on other replicas
     */
    public record Status(
            GetRegion.Report report,
            long id,
            Role role,
            List<String> controllers,
            int minInSync,
            int featureLevel,
            String movingTo,
            String problem,
            Log log,
            List<Standby> standbys,
            List<Tail> tails) {
        public byte[] encode() {
            return Wire.encode(this, BinaryMapper::write);
        }

        public static Status decode(ByteBuffer body) {
            return Wire.decode("GET_MIRROR_STATUS response", body, Status.class);
        }
    }

    /**
     * A replica's log.
     *
     * @param epoch of its last record; 0 for none
     * @param lastRecordMillis when that record was stored; negative if unknown
     * @param masterEnd the master's confirm offset as a standby last received it; negative if unknown
     * @param silentMillis since a standby last followed a master; negative if it has not since its start
     * @param partial whether its first copy of the log is unfinished
     */
    public record Log(
            long epoch, long end, long lastRecordMillis, long masterEnd, long silentMillis, boolean partial) {}

    /**
     * A standby as the master sees it.
     *
     * @param lagBytes confirmed bytes that it has not acknowledged; negative if it has not reported to this master
     * @param lagMillis since it last had everything. It is at most as long as this broker has been the master
     */
    public record Standby(String address, String region, boolean connected, long lagBytes, long lagMillis) {}

    /** A file with messages that the other region lacked when it was promoted. */
    public record Tail(String name, long bytes) {}
}
