package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** LIST_DENIALS (31104): what one replica has denied since its start, or would have denied in report-only mode. */
public record ListDenials() implements Request {
    public static final RequestSpec<ListDenials> SPEC =
            new RequestSpec<>(31_104, "LIST_DENIALS", command -> new ListDenials());

    /**
     * Requests that were denied alike.
     *
     * @param user the access key that they named; empty for none
     * @param actions any of which would have sufficed, separated by commas
     * @param served whether report-only mode served them anyway
     * @param lastMillis the time of the last one, in milliseconds since 1970
     */
    public record Denial(
            String user,
            String host,
            String actions,
            String resource,
            String reason,
            boolean served,
            long count,
            long lastMillis) {}

    /** Whether the remark of a response with code 16 is that of access control, and not of a topic's permission. */
    public static boolean isDenial(String remark) {
        return remark.startsWith("User:") || remark.startsWith("username ") || remark.startsWith("check signature ");
    }

    @Override
    public RequestSpec<ListDenials> spec() {
        return SPEC;
    }

    public static byte[] encode(Collection<Denial> denials) {
        return Bodies.writeAll(denials, denial -> json -> {
            json.writeStartObject();
            json.writeStringField("user", denial.user);
            json.writeStringField("host", denial.host);
            json.writeStringField("actions", denial.actions);
            json.writeStringField("resource", denial.resource);
            json.writeStringField("reason", denial.reason);
            json.writeBooleanField("served", denial.served);
            json.writeNumberField("count", denial.count);
            json.writeNumberField("lastTimestamp", denial.lastMillis);
            json.writeEndObject();
        });
    }

    public static List<Denial> decode(ByteBuffer body) {
        return Bodies.readAll("denials", body, json -> {
            Map<String, String> members = Bodies.members(json);
            return new Denial(
                    members.getOrDefault("user", ""),
                    members.getOrDefault("host", ""),
                    members.getOrDefault("actions", ""),
                    members.getOrDefault("resource", ""),
                    members.getOrDefault("reason", ""),
                    Boolean.parseBoolean(members.get("served")),
                    Json.parse("count", members.getOrDefault("count", "")),
                    Json.parse("lastTimestamp", members.getOrDefault("lastTimestamp", "")));
        });
    }
}
