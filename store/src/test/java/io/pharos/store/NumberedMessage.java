package io.pharos.store;

import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import java.util.SplittableRandom;

/**
 * A message whose text, length and queue follow from its number, so that a torn or wrong message is detected when it is
 * read back.
 */
final class NumberedMessage {
    static final String TOPIC = "deeds";
    static final int QUEUES = 3;

    private static final int USUAL = 300;
    private static final int LONG = 12_000;

    private NumberedMessage() {}

    static int queue(long number) {
        return (int) (number % QUEUES);
    }

    static String text(long number) {
        SplittableRandom random = new SplittableRandom(number);
        int length = random.nextInt(random.nextInt(20) == 0 ? LONG : USUAL);
        StringBuilder text = new StringBuilder(length + 20).append(number).append(':');
        for (int i = 0; i < length; i++) {
            text.append((char) ('a' + random.nextInt(26)));
        }
        return text.toString();
    }

    static Message message(long number) {
        return StoreRig.message(TOPIC, queue(number), text(number));
    }

    /** Returns the number of a message that is intact and in its queue; fails for any other. */
    static long number(MessageRecord record) {
        String body = StoreRig.body(record);
        long number = Long.parseLong(body.substring(0, body.indexOf(':')));
        if (!body.equals(text(number)) || record.queueId() != queue(number)) {
            throw new AssertionError("queue " + record.queueId() + " has a torn message at " + record.queueOffset()
                    + ": " + body.substring(0, Math.min(100, body.length())));
        }
        return number;
    }
}
