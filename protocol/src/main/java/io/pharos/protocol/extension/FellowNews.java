package io.pharos.protocol.extension;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.json.Json;
import java.io.IOException;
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
public record FellowNews(
        String node,
        long nowMillis,
        List<Decision> decisions,
        @Nullable List<SeenBroker> brokers) {
    /** The maximum number of listed brokers. */
    public static final int MAX_BROKERS = 5_000;

    private static final String WHAT = "peer name server state";

    public FellowNews {
        decisions = List.copyOf(decisions);
        brokers = brokers == null ? null : List.copyOf(brokers);
    }

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeStringField("node", node);
            json.writeNumberField("now", nowMillis);
            json.writeFieldName("decisions");
            DecisionList.write(json, decisions);
            if (brokers != null) {
                json.writeFieldName("brokers");
                SeenBroker.write(json, brokers);
            }
            json.writeEndObject();
        });
    }

    /** Decodes a body. One invalid entry rejects the whole body. */
    public static FellowNews decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            Fields fields = new Fields();
            Json.object(WHAT, json, fields::readField);
            return fields.news();
        });
    }

    /** Collects the fields during parsing. */
    private static final class Fields {
        private String node = "";
        private long now = -1;
        private @Nullable List<Decision> decisions;
        private @Nullable List<SeenBroker> brokers;

        void readField(String name, JsonParser value) throws IOException {
            switch (name) {
                case "node" -> node = Objects.requireNonNullElse(Json.text(value), "");
                case "now" -> now = Json.number(WHAT, value);
                case "decisions" -> decisions = DecisionList.read(WHAT, value);
                case "brokers" -> brokers = SeenBroker.read(WHAT, value);
                default -> value.skipChildren();
            }
        }

        FellowNews news() {
            if (!Stamp.isNode(node)) {
                throw Json.refused(WHAT, "[" + Quoted.bounded(node) + "] is no node");
            }
            if (now < 0 || now > Stamp.MAX_MILLIS) {
                throw Json.refused(WHAT, "now [" + now + "] must be from 0 to " + Stamp.MAX_MILLIS);
            }
            if (decisions == null) {
                throw Json.refused(WHAT, "member decisions is missing");
            }
            if (brokers != null && brokers.size() > MAX_BROKERS) {
                throw Json.refused(
                        WHAT, brokers.size() + " brokers are named, at most " + MAX_BROKERS + " are allowed");
            }
            return new FellowNews(node, now, decisions, brokers);
        }
    }
}
