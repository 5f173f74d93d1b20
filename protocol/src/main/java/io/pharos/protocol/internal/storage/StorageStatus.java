package io.pharos.protocol.internal.storage;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica stores.
 *
 * @param nowMillis on the broker's clock
 * @param retentionHours the broker's {@code fileReservedTime}
 * @param localBytes the size of the commit log
 * @param diskPercent -1 if it is unknown
 * @param topicCount the measured topics that have messages or a retention; {@code topics} lists the largest
 * @param clockJumpMillis a jump of the wall clock that retention does not follow yet; negative for one back
 * @param tier null without tiered storage
 * @param holds at most 1,000, those that keep most first
 */
public record StorageStatus(
        long nowMillis,
        long retentionHours,
        long localBytes,
        long diskPercent,
        long topicCount,
        long clockJumpMillis,
        @Nullable Tier tier,
        List<Topic> topics,
        List<Hold> holds) {
    private static final String WHAT = "storage status";
    private static final JsonMapper JSON = JsonMapper.LENIENT.with(Topic.class, Topic::read, JsonMapper.LENIENT::write);

    /**
     * Tiered storage.
     *
     * @param storedBytes after compression
     * @param lagMillis the age of the oldest record that is not uploaded
     * @param tierOnlyMessages messages that the local disk no longer has
     * @param backupMillis the time to which a restore would return; 0 without a backup
     * @param problem empty while the tier works
     * @param localExcess why uploaded segments stay although the log exceeds {@code tieredLocalBytes}; empty if none do
     */
    public record Tier(
            String url,
            long objects,
            long storedBytes,
            long lagBytes,
            long lagMillis,
            long tierOnlyMessages,
            boolean backup,
            long backupMillis,
            String problem,
            String localExcess) {}

    /**
     * A topic's share.
     *
     * @param retentionHours in effect; {@link ReserveTime#FOREVER_HOURS} if it has no end
     * @param inherited whether its {@code reserve.time} came from Apache RocketMQ, and therefore shortens nothing
     * @param localBytes estimated from a sample of each queue
     * @param tierBytes before the tier's compression
     * @param batched whether it is a batch topic
     * @param unpackedBytes what the local messages would take on an ordinary topic, estimated as {@code localBytes}
     */
    public record Topic(
            String name,
            long retentionHours,
            boolean inherited,
            long messages,
            long localBytes,
            long tierBytes,
            long tierOnlyMessages,
            boolean batched,
            long unpackedBytes) {
        /** How many times as large the local messages would be on an ordinary topic; 1 without any. */
        public double compression() {
            return localBytes == 0 ? 1 : unpackedBytes / (double) localBytes;
        }

        private static Topic read(JsonParser json) throws IOException {
            Topic topic = JsonMapper.LENIENT.read(WHAT, json, Topic.class);
            return topic.batched
                    ? topic
                    : new Topic(
                            topic.name,
                            topic.retentionHours,
                            topic.inherited,
                            topic.messages,
                            topic.localBytes,
                            topic.tierBytes,
                            topic.tierOnlyMessages,
                            false,
                            topic.localBytes);
        }
    }

    /**
     * A group for which a topic keeps unread messages beyond their retention.
     *
     * @param topic may be one of the group's retry topics
     * @param groupMissing whether the broker lacks the group, so that nothing is kept
     * @param ageMillis of the oldest unread message
     * @param logBytes the commit log from that message on, which all stays; 0 with tiered storage
     */
    public record Hold(
            String group,
            String topic,
            boolean groupMissing,
            long messages,
            long ageMillis,
            long maxAgeHours,
            long logBytes) {}

    public byte[] encode() {
        return JSON.encode(this);
    }

    public static StorageStatus decode(ByteBuffer body) {
        return JSON.decode(WHAT, body, StorageStatus.class);
    }
}
