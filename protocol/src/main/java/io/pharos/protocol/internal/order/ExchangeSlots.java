package io.pharos.protocol.internal.order;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * EXCHANGE_SLOTS (31293): a topic's latest move of slots, and how far groups have consumed, between brokers. An extension.
 *
 * <p>Responses: 0 with {@link Answer}.
 *
 * @param version the sender's; a broker that has an older one asks its peers
 * @param groups separated by commas
 * @param watched those of the groups whose readers do not wait at the moment, in the same form
 * @param hasChanged whether the sender has opened or closed queues since its last request, or needs its formulas recorded
 */
public record ExchangeSlots(
        String topic,
        long version,
        @Nullable String groups,
        @Nullable String watched,
        @Nullable Boolean hasChanged) implements HeaderRequest {
    public static final RequestSpec<ExchangeSlots> SPEC =
            HeaderMapper.spec(31_293, "EXCHANGE_SLOTS", ExchangeSlots.class);

    /** The body of the response. */
    public record Answer(SlotMove move, GetSlots.Phase phase, List<Progress> progress, QueueOffer offer) {
        public long version() {
            return move.to().version();
        }

        public byte[] encode() {
            return JsonMapper.STRICT.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("slots", body, Answer.class);
        }
    }

    /**
     * How far a group is at one broker.
     *
     * @param stages for each queue, twice the version up to whose cut the group has finished, plus 1 if also up to its late cut
     * @param partialStages the same without the stuck keys; empty unless the group has order per key
     * @param stuck those in this broker's queues, and those of others that it knows of
     */
    public record Progress(String group, List<Long> stages, List<Long> partialStages, List<StuckKey> stuck) {}

    /**
     * A key with unfinished messages from before a move.
     *
     * @param version that of the move which had brought the key to the queue of its first such message; 0 for none
     * @param stage the partial stage of that queue which leaves the key out
     */
    public record StuckKey(String broker, int queueId, long hash, long version, long stage) {
        public StuckKey at(long otherStage) {
            return new StuckKey(broker, queueId, hash, version, otherStage);
        }

        public boolean isSameAs(StuckKey other) {
            return equals(other.at(stage));
        }
    }
}
