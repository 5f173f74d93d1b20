package io.pharos.protocol.internal.storage;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * GET_INVENTORY (31263): the sizes of all topics, and the pending dead letters of all groups. An extension.
 *
 * <p>Responses: 0 with a JSON {@link Answer}; 3 from Apache RocketMQ.
 */
public record GetInventory() implements HeaderRequest {
    public static final RequestSpec<GetInventory> SPEC = HeaderMapper.spec(31_263, "GET_INVENTORY", GetInventory.class);

    /**
     * Empty topics and groups without pending letters may be left out.
     *
     * @param nowMillis the broker's wall clock
     * @param topics the latest measurement; null if there is none
     */
    public record Answer(long nowMillis, @Nullable List<Size> topics, List<Letters> groups) {
        public byte[] encode() {
            return JsonMapper.STRICT.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("inventory", body, Answer.class);
        }
    }

    /** The retained messages of a topic, and an estimate of their bytes, in which a message counts in one tier only. */
    public record Size(String topic, long messages, long bytes) {}

    /** The dead letters that were neither resent nor dropped, and when the first and the last of them were stored. */
    public record Letters(String group, long pending, long oldestMillis, long newestMillis) {}
}
