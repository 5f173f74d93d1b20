package io.pharos.bench.nameserver;

import io.pharos.bench.load.Frame;
import java.nio.charset.StandardCharsets;

/**
 * The JSON body of one broker's registration, as an Apache RocketMQ 5.x broker writes it. Three fields can be changed
 * in place: the topics' data version, one queue count per topic, and the static-topic mapping version. The real broker
 * updates the timestamp of the latter in each registration, even if nothing changed. Owned by one thread.
 */
final class PlainBody {
    private final byte[] bytes;
    private final int counterAt;
    private final int mappingTimeAt;
    private final int[] queuesAt;
    private long counter = 100_000;
    private long mappingTime = 1_790_000_000_000L;
    private int changes;

    PlainBody(ClusterLayout layout, int broker) {
        StringBuilder text = new StringBuilder(200 * layout.topics() + 1000);
        text.append("{\"filterServerList\":[],\"topicConfigSerializeWrapper\":{\"dataVersion\":{\"counter\":");
        counterAt = text.length();
        text.append(counter).append(",\"stateVersion\":0,\"timestamp\":").append(1_790_000_000_000L + broker);
        text.append("},\"mappingDataVersion\":{\"counter\":0,\"stateVersion\":0,\"timestamp\":");
        mappingTimeAt = text.length();
        text.append(mappingTime).append("},\"topicConfigTable\":{");
        queuesAt = new int[layout.topics()];
        for (int i = 0; i < layout.topics(); i++) {
            queuesAt[i] = append(text, layout.topic(i));
        }
        for (String topic : layout.ownTopics(broker)) {
            int unused = append(text, topic);
        }
        text.append("},\"topicQueueMappingDetailMap\":{},\"topicQueueMappingInfoMap\":{}}}");
        bytes = text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Appends a topic; returns where the number of its read queues is. */
    private static int append(StringBuilder text, String topic) {
        String separator = text.charAt(text.length() - 1) == '{' ? "" : ",";
        text.append(separator).append('"').append(topic);
        text.append("\":{\"attributes\":{},\"order\":false,\"perm\":6,\"readQueueNums\":");
        int queues = text.length();
        text.append("8,\"topicFilterType\":\"SINGLE_TAG\",\"topicName\":\"").append(topic);
        text.append("\",\"topicSysFlag\":0,\"writeQueueNums\":8}");
        return queues;
    }

    byte[] bytes() {
        return bytes;
    }

    /** Applies the change that an Apache RocketMQ broker makes between two registrations of the same topics. */
    void touch() {
        mappingTime += 30_000;
        Frame.putDigits(bytes, mappingTimeAt, 13, mappingTime);
    }

    /** Changes one topic's read queues and the version; returns which topic. */
    int change() {
        touch();
        counter++;
        Frame.putDigits(bytes, counterAt, 6, 100_000 + counter % 900_000);
        int topic = (int) (changes * 7919L % queuesAt.length);
        changes++;
        bytes[queuesAt[topic]] = (byte) (bytes[queuesAt[topic]] == '9' ? '4' : bytes[queuesAt[topic]] + 1);
        return topic;
    }

    int readQueues(int topic) {
        return bytes[queuesAt[topic]] - '0';
    }
}
