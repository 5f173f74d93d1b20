package io.pharos.protocol.internal.order;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;

/**
 * MOVE_SLOTS (31294): records a topic's first slots, or begins a move that the brokers then finish by themselves. An extension.
 *
 * <p>Responses: 0; 29 if another move has come first.
 *
 * @param move a {@link SlotMove} as JSON
 */
public record MoveSlots(String topic, String move) implements HeaderRequest {
    public static final RequestSpec<MoveSlots> SPEC = HeaderMapper.spec(31_294, "MOVE_SLOTS", MoveSlots.class);

    public static MoveSlots of(String topic, SlotMove move) {
        return new MoveSlots(topic, new String(JsonMapper.STRICT.encode(move), UTF_8));
    }

    public SlotMove decodeMove() {
        return JsonMapper.STRICT.decode("move of slots", UTF_8.encode(move), SlotMove.class);
    }
}
