package io.pharos.app.generated.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** How the model's messages look on the wire. */
public final class Messages {
    /** Fills the small segments of a program's brokers. */
    private static final String PADDING = ".".repeat(300);

    private static final int BATCH_MEMBER_BYTES = 22;

    /** Marks a message whose id the client has chosen. */
    static final String OWN_ID = "ownId";

    private Messages() {}

    /** Messages with odd and even numbers have different tags. */
    public static String tagOf(Message message) {
        return message.number() % 2 == 0 ? "even" : "odd";
    }

    /** The unique key. */
    public static String idOf(Message message) {
        return "0".repeat(24) + HexFormat.of().withUpperCase().toHexDigits(message.number());
    }

    public static String keyOf(Message message) {
        return "key-" + message;
    }

    public static Message parse(String body) {
        Rule.SEND.check(body.startsWith("m") && body.endsWith(PADDING), () -> "a body was never sent: " + body);
        return new Message(Integer.parseInt(body.substring(1, body.length() - PADDING.length())));
    }

    static Message parse(byte[] body) {
        return parse(new String(body, UTF_8));
    }

    static byte[] bodyOf(Message message) {
        return (message + PADDING).getBytes(UTF_8);
    }

    static Map<String, String> propertiesOf(Message message) {
        return new TreeMap<>(Map.of(
                MessageProperties.UNIQUE_KEY,
                idOf(message),
                MessageProperties.KEYS,
                keyOf(message),
                MessageProperties.TAGS,
                tagOf(message)));
    }

    static byte[] batchOf(List<Message> messages) {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        for (Message message : messages) {
            byte[] body = bodyOf(message);
            byte[] properties = MessageProperties.format(propertiesOf(message)).getBytes(UTF_8);
            int size = BATCH_MEMBER_BYTES + body.length + properties.length;
            batch.writeBytes(ByteBuffer.allocate(size)
                    .putInt(size)
                    .putLong(0)
                    .putInt(0)
                    .putInt(body.length)
                    .put(body)
                    .putShort((short) properties.length)
                    .put(properties)
                    .array());
        }
        return batch.toByteArray();
    }

    /** The messages of a response, each of which must have kept its id. */
    static List<Delivery> deliveries(String broker, Command response, Function<MessageRecord, String> handle) {
        List<Delivery> deliveries = new ArrayList<>();
        for (MessageRecord record : Records.of(response.body())) {
            Message message = parse(UTF_8.decode(record.body()).toString());
            if (MessageProperties.get(record.properties(), OWN_ID) == null) {
                Rule.SEND.expect(
                        "the id of " + message,
                        MessageProperties.get(record.properties(), MessageProperties.UNIQUE_KEY),
                        idOf(message));
            }
            QueueRef queue = new QueueRef(record.topic(), broker, record.queueId());
            deliveries.add(
                    new Delivery(message, queue, record.queueOffset(), record.reconsumeTimes(), handle.apply(record)));
        }
        return deliveries;
    }
}
