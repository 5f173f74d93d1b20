package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.mapping.JsonMapper;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a peer name server: the response to {@link GetDecisions}. Deeply immutable.
 *
 * @param node the id of the responding name server; see {@link Stamp}
 * @param nowMillis its clock, in epoch milliseconds
 * @param decisions all its decisions, including lifted and expired fences; at most one per key
 * @param brokers the brokers in its routes; null if there are too many to list
 */
public record PeerNews(
        String node,
        long nowMillis,
        List<FenceDecision> decisions,
        @Nullable List<SeenBroker> brokers) {
    /** The maximum number of listed brokers. */
    public static final int MAX_BROKERS = 5_000;

    private static final String WHAT = "peer name server state";
    private static final JsonMapper JSON =
            DecisionList.mapper(WHAT, "decisions").reading("brokers", json -> SeenBroker.read(WHAT, json));

    public PeerNews {
        decisions = List.copyOf(decisions);
        brokers = brokers == null ? null : List.copyOf(brokers);
    }

    private record Body(
            String node,
            @Nullable Long now,
            @Nullable List<FenceDecision> decisions,
            @Nullable List<SeenBroker> brokers) {}

    public byte[] encode() {
        return JSON.encode(new Body(node, nowMillis, decisions, brokers));
    }

    /** Decodes a body. One invalid entry rejects the whole body. */
    public static PeerNews decode(ByteBuffer body) {
        Body read = JSON.decode(WHAT, body, Body.class);
        long now = Objects.requireNonNullElse(read.now, -1L);
        if (!Stamp.isNode(read.node)) {
            throw Json.refused(WHAT, "[" + Quoted.bounded(read.node) + "] is no node");
        }
        if (now < 0 || now > Stamp.MAX_MILLIS) {
            throw Json.refused(WHAT, "now [" + now + "] must be from 0 to " + Stamp.MAX_MILLIS);
        }
        if (read.decisions == null) {
            throw Json.refused(WHAT, "member decisions is missing");
        }
        if (read.brokers != null && read.brokers.size() > MAX_BROKERS) {
            throw Json.refused(
                    WHAT, read.brokers.size() + " brokers are named, at most " + MAX_BROKERS + " are allowed");
        }
        return new PeerNews(read.node, now, read.decisions, read.brokers);
    }
}
