package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;

/**
 * Identifies one delivery of a message: the property POP_CK and the header field {@code extraInfo}. Source: Apache
 * RocketMQ's {@code ExtraInfoUtil}.
 *
 * @param startOffset of the delivered batch in its queue
 * @param retryFlag 0 for the topic itself, 1 and 2 for the two forms of Apache RocketMQ's pop retry topics
 * @param offset of the message in its queue
 */
public record PopReceipt(
        long startOffset,
        long popTime,
        long invisibleMillis,
        int reviveQueueId,
        int retryFlag,
        String brokerName,
        int queueId,
        long offset) {
    /** The revive queue id that marks the receipt of an ordered pop. */
    public static final int ORDERED = 999;

    private static final int PARTS = 8;

    /**
     * Reads the text form. Without the last part, the offset is the start offset.
     *
     * @throws RequestFailed 13 if it is malformed
     */
    public static PopReceipt parse(String text) {
        String[] parts = text.split(" ", PARTS + 1);
        if (parts.length < PARTS - 1) {
            throw malformed(text);
        }
        try {
            return new PopReceipt(
                    Long.parseLong(parts[0]),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    Integer.parseInt(parts[3]),
                    Integer.parseInt(parts[4]),
                    parts[5],
                    Integer.parseInt(parts[6]),
                    Long.parseLong(parts[parts.length < PARTS ? 0 : PARTS - 1]));
        } catch (NumberFormatException notANumber) {
            throw malformed(text);
        }
    }

    private static RequestFailed malformed(String text) {
        return new RequestFailed(
                ResponseCode.MESSAGE_ILLEGAL,
                "receipt [" + Quoted.bounded(text) + "] is malformed; pass the receipt of the delivery unchanged");
    }

    /** The flag of the messages that are stored in a topic. */
    public static int retryFlag(String storedTopic) {
        if (!storedTopic.startsWith(Names.RETRY)) {
            return 0;
        }
        return storedTopic.indexOf('+') < 0 ? 1 : 2;
    }

    /** The topic that stores the messages with a retry flag. */
    public static String storedTopic(String group, String topic, int retryFlag) {
        return retryFlag == 0 ? topic : Names.RETRY + group + (retryFlag == 1 ? "_" : "+") + topic;
    }

    public String text() {
        return startOffset + " " + popTime + " " + invisibleMillis + " " + reviveQueueId + " " + retryFlag + " "
                + brokerName + " " + queueId + " " + offset;
    }
}
