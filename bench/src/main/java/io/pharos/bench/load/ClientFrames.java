package io.pharos.bench.load;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/**
 * The requests that Apache RocketMQ clients send to a broker. Field order, names and values are as captured from
 * rocketmq-client 5.5.0. Values that vary between requests have a fixed width, so that they can be patched in place.
 */
public final class ClientFrames {
    /** Bytes of every message's body. */
    public static final int BODY_BYTES = 1024;

    /** The position of a message's number, counted after {@code UNIQ_KEY} and its separator. */
    static final int NUMBER_IN_KEY = 23;

    static final String KEY = "UNIQ_KEY";

    /** The length of an escaped control character in a JSON header. */
    static final int ESCAPED = "\\u0001".length();

    /** Digits of offsets and of numbers in keys. */
    static final int DIGITS = 9;

    private static final String ZEROS = "0".repeat(DIGITS);

    private ClientFrames() {}

    /** A message to a queue, with a key and a tag, as {@code DefaultMQProducer.send} sends it. */
    public static Frame send(String topic, int queue) {
        String properties = properties(0).replace("\1", "\\u0001").replace("\2", "\\u0002");
        return Frame.of(310, sendFields(topic, queue, properties, false), body());
    }

    /** Several messages to a queue. */
    public static Frame batch(String topic, int queue, int messages) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < messages; i++) {
            byte[] properties = properties(i).getBytes(StandardCharsets.UTF_8);
            int total = 5 * Integer.BYTES + BODY_BYTES + Short.BYTES + properties.length;
            ByteBuffer part = ByteBuffer.allocate(total);
            part.putInt(total).putInt(0).putInt(0).putInt(0).putInt(BODY_BYTES).put(body());
            part.putShort((short) properties.length).put(properties);
            all.writeBytes(part.array());
        }
        return Frame.of(320, sendFields(topic, queue, "WAIT\\u0001true\\u0002", true), all.toByteArray());
    }

    private static String sendFields(String topic, int queue, String properties, boolean batch) {
        return ("'a':'bench-producers','b':'" + topic + "','c':'TBW102','d':'8','e':'" + queue
                        + "','f':'0','g':'1790000000000','h':'0','i':'" + properties + "','j':'0','k':'false','m':'"
                        + batch + "','n':'broker-a'")
                .replace('\'', '"');
    }

    private static String properties(int index) {
        String run = String.format("%08X", (int) System.nanoTime());
        return KEY + "\0017F000001" + run + String.format("%07d", index) + ZEROS + "\2WAIT\1true\2TAGS\1TagA\2";
    }

    private static byte[] body() {
        byte[] body = new byte[BODY_BYTES];
        new Random(1).nextBytes(body);
        return body;
    }

    /** A pull with an inline subscription to all tags, as {@code pull} sends it. The offset is patched in later. */
    public static Frame pull(String topic, int queue) {
        return pull("bench-pullers", topic, queue, "4','suspendTimeoutMillis':'0','subscription':'*");
    }

    /** A long poll of a group member, which also commits an offset. */
    public static Frame longPoll(String group, String topic, int queue) {
        return pull(group, topic, queue, "3','suspendTimeoutMillis':'15000");
    }

    private static Frame pull(String group, String topic, int queue, String flags) {
        String fields = "'queueId':'" + queue + "','maxMsgBytes':'2147483647','maxMsgNums':'32','sysFlag':'" + flags
                + "','commitOffset':'" + ZEROS + "','bname':'broker-a','topic':'" + topic + "','queueOffset':'" + ZEROS
                + "','expressionType':'TAG','subVersion':'1','consumerGroup':'" + group + "'";
        return Frame.of(11, fields.replace('\'', '"'), new byte[0]);
    }

    /** Sets the queue offset and the commit offset of a pull. */
    public static void putOffset(Frame pull, long offset) {
        for (String name : List.of("queueOffset", "commitOffset")) {
            Frame.putDigits(pull.bytes(), pull.indexOf(name, 0) + name.length() + 3, DIGITS, offset);
        }
    }

    /** The heartbeat of a consumer with one group and one topic. */
    public static Frame heartbeat(String clientId, String group, String topic) {
        String body = "{'clientID':'" + clientId
                + "','consumerDataSet':[{'consumeFromWhere':'CONSUME_FROM_LAST_OFFSET','consumeType':'CONSUME_PASSIVELY',"
                + "'groupName':'" + group + "','messageModel':'CLUSTERING','subscriptionDataSet':["
                + subscription("%RETRY%" + group) + "," + subscription(topic) + "],'unitMode':false}],"
                + "'heartbeatFingerprint':0,'producerDataSet':[{'groupName':'CLIENT_INNER_PRODUCER'}],'withoutSub':false}";
        return Frame.of(34, "", body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static String subscription(String topic) {
        return "{'classFilterMode':false,'codeSet':[],'expressionType':'TAG','subString':'*','subVersion':1,'tagsSet':[],"
                + "'topic':'" + topic + "'}";
    }

    /** Requests the offset after a queue's last message. */
    public static Frame maxOffset(String topic, int queue) {
        return Frame.of(
                30,
                ("'topic':'" + topic + "','queueId':'" + queue + "','committed':'true'").replace('\'', '"'),
                new byte[0]);
    }
}
