package io.pharos.protocol.extension;

import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of the peer name servers: the response to {@link GetDivergence}. Deeply immutable.
 *
 * <p>A peer's {@code state} is {@code unasked}, {@code answering}, {@code absent}, {@code unsupported} (Apache
 * RocketMQ), {@code unsigned}, {@code refusing} (a code other than 0 or 3), {@code malformed}, {@code too_old} (Pharos before 1.5), {@code not_stored} (a
 * local disk failure, or over 5,000 records) or {@code itself}. The lists of missing brokers are empty unless it is
 * {@code answering}.
 *
 * @param fellows one entry per configured peer, in configuration order; the wire calls a peer a fellow
 */
public record PeerReport(List<Entry> fellows) {
    private static final String WHAT = "peer name server report";
    private static final JsonMapper JSON = JsonMapper.LENIENT.with(
            SeenBroker.class, json -> SeenBroker.readOne(WHAT, json), JsonMapper.LENIENT::write);

    public PeerReport {
        fellows = List.copyOf(fellows);
    }

    /**
     * The status of one peer name server.
     *
     * @param address as configured
     * @param state one of the words that {@link PeerReport} lists
     * @param ageMillis the time since its last valid response; null if there was none
     * @param missingHere brokers that only the peer has seen for at least two polls
     * @param missingThere brokers that only the responding name server has seen for at least two polls
     */
    public record Entry(
            String address,
            String state,
            @Nullable Long ageMillis,
            List<SeenBroker> missingHere,
            List<SeenBroker> missingThere) {
        public Entry {
            missingHere = List.copyOf(missingHere);
            missingThere = List.copyOf(missingThere);
        }
    }

    public byte[] encode() {
        return JSON.encode(this);
    }

    public static PeerReport decode(ByteBuffer body) {
        return JSON.decode(WHAT, body, PeerReport.class);
    }
}
