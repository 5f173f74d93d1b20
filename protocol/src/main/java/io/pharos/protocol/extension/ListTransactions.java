package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * LIST_TRANSACTIONS (31050): one page of a broker's open transactions, oldest first. An extension.
 *
 * <p>Response: 0 with a JSON array of {@link Transaction}. An empty array ends the listing.
 *
 * @param topic null for all topics
 * @param producerGroup null for all groups
 * @param from the lowest {@link Transaction#offset} to list
 */
public record ListTransactions(
        @Nullable String topic, @Nullable String producerGroup, long from) implements Request {
    public static final RequestSpec<ListTransactions> SPEC =
            new RequestSpec<>(31_050, "LIST_TRANSACTIONS", ListTransactions::decode);

    private static final String WHAT = "open transactions";

    /**
     * An open transaction.
     *
     * @param id the message's unique key
     * @param offset of the half message in the half topic
     * @param storeMillis when the half message was stored, in milliseconds since 1970
     * @param checks how often a producer was asked
     */
    public record Transaction(
            String id, String topic, String producerGroup, long offset, long storeMillis, int checks) {}

    private static ListTransactions decode(Command command) {
        FieldReader fields = new FieldReader("LIST_TRANSACTIONS", command.ext());
        return new ListTransactions(
                fields.optionalText("topic"), fields.optionalText("producerGroup"), fields.numberOr("from", 0));
    }

    @Override
    public RequestSpec<ListTransactions> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("producerGroup", producerGroup)
                .put("from", from)
                .build();
    }

    /** Encodes a response body. */
    public static byte[] encodePage(List<Transaction> page) {
        return Json.write(json -> {
            json.writeStartArray();
            for (Transaction open : page) {
                json.writeStartObject();
                json.writeStringField("id", open.id);
                json.writeStringField("topic", open.topic);
                json.writeStringField("producerGroup", open.producerGroup);
                json.writeNumberField("offset", open.offset);
                json.writeNumberField("storeTimestamp", open.storeMillis);
                json.writeNumberField("checks", open.checks);
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    /**
     * Decodes a response body.
     *
     * @throws RequestFailed if it is malformed
     */
    public static List<Transaction> decodePage(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            List<Transaction> page = new ArrayList<>();
            Json.list(WHAT, json, element -> {
                Map<String, String> members = new HashMap<>();
                Json.object(WHAT, element, (name, value) -> {
                    members.put(name, value.getValueAsString(""));
                    value.skipChildren();
                });
                page.add(new Transaction(
                        members.getOrDefault("id", ""),
                        members.getOrDefault("topic", ""),
                        members.getOrDefault("producerGroup", ""),
                        Json.parse(WHAT, members.getOrDefault("offset", "")),
                        Json.parse(WHAT, members.getOrDefault("storeTimestamp", "")),
                        (int) Json.parse(WHAT, members.getOrDefault("checks", ""))));
            });
            return page;
        });
    }
}
