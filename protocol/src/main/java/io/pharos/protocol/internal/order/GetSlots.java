package io.pharos.protocol.internal.order;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * GET_SLOTS (31292): the slots of topics, and the consumer groups that wait for moved keys. An extension.
 *
 * <p>Responses: 0 with a JSON array of {@link Status}; 3 from Apache RocketMQ.
 *
 * @param topic null for all that have slots, are read in order or have a deduplication window
 */
public record GetSlots(@Nullable String topic) implements HeaderRequest {
    public static final RequestSpec<GetSlots> SPEC = HeaderMapper.spec(31_292, "GET_SLOTS", GetSlots.class);

    /** How far the latest move is at one broker. */
    public enum Phase {
        /** The broker refuses sends by the old slots. */
        CUT,
        /** All participants do, so the new slots accept sends, and the name servers have been told. */
        OPEN,
        /** No producer uses the old slots any longer. */
        SETTLED
    }

    /** How a producer chooses the queue of a key. */
    public enum Placement {
        REMAINDER,
        JUMP_HASH,
        /** By itself from its cached route. Its message may enter the old queue after a move. */
        ROUTE
    }

    /**
     * One topic at one broker.
     *
     * @param peers the broker groups that have responded to its last exchange
     * @param producers the kinds that have sent since the broker's start
     * @param previous the slots before the latest move
     * @param isLevelFree whether slots need no command, because their level is in use, or Pharos 1.4 or later has created the store
     * @param kind that of the latest move
     */
    public record Status(
            String topic,
            Slots slots,
            Phase phase,
            boolean readInOrder,
            Readers readers,
            boolean deduplicates,
            List<String> peers,
            List<Placement> producers,
            List<Wait> waits,
            Slots previous,
            QueueOffer offer,
            boolean isLevelFree,
            SlotMove.Kind kind) {}

    /**
     * Consumer groups that ask for order. The caller may have no right to their names, so it gets hashes.
     *
     * @param expected those that have read nothing at this broker, if the topic counts as read in order only because of them
     * @param started some that have read at this broker; a response has all of them
     */
    public record Readers(List<Long> expected, List<Long> started) {
        public static long hashOf(String group) {
            return UUID.nameUUIDFromBytes(group.getBytes(StandardCharsets.UTF_8))
                    .getMostSignificantBits();
        }
    }

    /**
     * A group gets no newer messages of a queue until it has finished the older ones in another.
     *
     * @param keys null unless only this many keys wait, in whichever queue
     */
    public record Wait(
            String group,
            int queueId,
            Slots.Place source,
            boolean sourceResponds,
            long seconds,
            @Nullable Integer keys) {
        /** In place of a queue id: single lite topics wait, and no queue does. */
        public static final int LITE_TOPICS = -1;
    }

    public static byte[] encode(List<Status> topics) {
        return JsonMapper.STRICT.encode(topics);
    }

    public static List<Status> decodeStatus(ByteBuffer body) {
        return JsonMapper.STRICT.decodeList("slots", body, Status.class);
    }
}
