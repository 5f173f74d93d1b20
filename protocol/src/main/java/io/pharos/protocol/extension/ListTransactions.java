package io.pharos.protocol.extension;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * LIST_TRANSACTIONS (31050): one page of a broker's open transactions, oldest first. An extension.
 *
 * <p>Response: 0 with a JSON array of {@link Transaction}. An empty array ends the listing.
 *
 * <p>A page has up to 1,000. A broker that serves this request has {@code pharosOpenTransactions} in its runtime
 * statistics.
 *
 * @param topic null for all topics
 * @param producerGroup null for all groups
 * @param from the lowest {@link Transaction#offset} to list
 */
public record ListTransactions(
        @Nullable String topic,
        @Nullable String producerGroup,
        @Field(orElse = "0") long from) implements HeaderRequest {
    public static final RequestSpec<ListTransactions> SPEC =
            HeaderMapper.spec(31_050, "LIST_TRANSACTIONS", ListTransactions.class);

    /**
     * An open transaction.
     *
     * @param id the message's unique key
     * @param offset of the half message in the half topic
     * @param storeMillis when the half message was stored, in milliseconds since 1970
     * @param checks how often a producer was asked
     */
    public record Transaction(
            String id,
            String topic,
            String producerGroup,
            long offset,
            @Field("storeTimestamp") long storeMillis,
            int checks) {}

    /** Encodes a response body. */
    public static byte[] encodePage(List<Transaction> page) {
        return JsonMapper.STRICT.encode(page);
    }

    /**
     * Decodes a response body.
     *
     * @throws RequestFailed if it is malformed
     */
    public static List<Transaction> decodePage(ByteBuffer body) {
        return JsonMapper.STRICT.decodeList("open transactions", body, Transaction.class);
    }
}
