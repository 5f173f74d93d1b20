package io.pharos.broker.frontend.call;

import io.pharos.broker.frontend.bridge.LeaseReceipt;
import io.pharos.broker.frontend.message.InvalidInput;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.pop.NamedPop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The opaque texts that name a delivery or a half message. They hold no server state, so they survive a restart and a
 * failover. A checksum detects a text that was changed, or is used with another group or topic; it is no secret.
 */
public final class Handles {
    private static final String SEPARATOR = ":";

    private Handles() {}

    /** A receipt handle. It has no expiry time, so changing the invisible time keeps it valid. */
    public record Receipt(
            String group,
            String topic,
            PopReceipt receipt,
            long physicalOffset,
            @Nullable String liteTopic) implements LeaseReceipt {
        private static final int NUMBERS = 5;

        /** The first number has the retry flag in its low bits, and the instance of a broadcast above them. */
        private static final int FLAG_BITS = 2;

        /** For a message that is not from a lite topic. */
        public Receipt(String group, String topic, PopReceipt receipt, long physicalOffset) {
            this(group, topic, receipt, physicalOffset, null);
        }

        /** That of a lite topic starts with its name and a slash. */
        public String text() {
            String prefix = liteTopic == null ? "" : liteTopic + "/";
            return prefix
                    + seal(
                            prefix + group + " " + topic,
                            receipt.brokerName(),
                            ((long) NamedPop.instanceOf(receipt.reviveQueueId()) << FLAG_BITS) | receipt.retryFlag(),
                            receipt.queueId(),
                            receipt.offset(),
                            receipt.popTime(),
                            physicalOffset);
        }

        /** Throws {@link InvalidInput} unless the text is a handle of this group and topic. */
        public static Receipt parse(String group, String topic, String text) {
            int slash = text.lastIndexOf('/', text.indexOf(SEPARATOR));
            Fields fields =
                    open(text.substring(0, slash + 1) + group + " " + topic, text.substring(slash + 1), NUMBERS);
            if (fields == null) {
                throw new InvalidInput(
                        InvalidInput.Part.RECEIPT,
                        "[" + Quoted.bounded(text)
                                + "] is no receipt handle of this group and topic; pass the handle of"
                                + " the received message unchanged");
            }
            long offset = fields.number(2);
            PopReceipt receipt = new PopReceipt(
                    offset,
                    fields.number(3),
                    0,
                    (int) (fields.number(0) >>> FLAG_BITS),
                    (int) fields.number(0) & ((1 << FLAG_BITS) - 1),
                    fields.brokerName,
                    (int) fields.number(1),
                    offset);
            return new Receipt(group, topic, receipt, fields.number(4), slash < 0 ? null : text.substring(0, slash));
        }

        @Override
        public String brokerName() {
            return receipt.brokerName();
        }

        @Override
        public AckMessage ack() {
            return liteTopic == null
                    ? AckMessage.of(group, topic, receipt)
                    : new AckMessage(group, topic, 0, receipt.offset(), receipt, liteTopic);
        }
    }

    /** A transaction id. */
    public record Transaction(String brokerName, long queueOffset, long physicalOffset) {
        /** The id for a producer. */
        public String text(String topic) {
            return seal(topic, brokerName, queueOffset, physicalOffset);
        }

        /** Throws {@link InvalidInput} unless the text is a transaction id of this topic. */
        public static Transaction parse(String topic, String text) {
            Fields fields = open(topic, text, 2);
            if (fields == null) {
                throw new InvalidInput(
                        InvalidInput.Part.TRANSACTION_ID,
                        "[" + Quoted.bounded(text) + "] is no transaction id of this topic; pass the id of the send"
                                + " result unchanged");
            }
            return new Transaction(fields.brokerName, fields.number(0), fields.number(1));
        }
    }

    private record Fields(List<Long> numbers, String brokerName) {
        long number(int index) {
            return numbers.get(index);
        }
    }

    private static String seal(String scope, String brokerName, long... numbers) {
        StringBuilder text = new StringBuilder(64);
        for (long number : numbers) {
            text.append(Long.toString(number, Character.MAX_RADIX)).append(SEPARATOR);
        }
        String content = text.append(brokerName).toString();
        return checksum(scope, content) + SEPARATOR + content;
    }

    private static @Nullable Fields open(String scope, String text, int count) {
        String[] parts = text.split(SEPARATOR, count + 2);
        if (parts.length != count + 2 || !parts[0].equals(checksum(scope, text.substring(parts[0].length() + 1)))) {
            return null;
        }
        List<Long> numbers = new ArrayList<>(count);
        try {
            for (int i = 1; i <= count; i++) {
                numbers.add(Long.parseLong(parts[i], Character.MAX_RADIX));
            }
        } catch (NumberFormatException malformed) {
            return null;
        }
        return new Fields(numbers, parts[count + 1]);
    }

    private static String checksum(String scope, String content) {
        CRC32 crc = new CRC32();
        crc.update((scope + " " + content).getBytes(StandardCharsets.UTF_8));
        return Long.toString(crc.getValue(), Character.MAX_RADIX);
    }
}
