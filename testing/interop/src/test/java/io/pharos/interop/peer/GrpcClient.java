package io.pharos.interop.peer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A released gRPC client in its own process. Received messages are described as
 * {@code body|tag|keys|properties|group|attempt}.
 */
public final class GrpcClient {
    private static final int ORDER_SECONDS = 120;

    private final AgentProcess agent;

    GrpcClient(ChildJvm child) {
        agent = new AgentProcess(child);
    }

    /** Sends with the keys k1 and k2, and the tag also as the property {@code color}. */
    public void send(String topic, String body, String tag) {
        order("send", topic, body, tag, "", "");
    }

    public void sendFifo(String topic, String body, String messageGroup) {
        order("send", topic, body, "fifo", messageGroup, "");
    }

    /** Only the Java client. The message is described with "priority N" in place of a tag. */
    public void sendWithPriority(String topic, String body, int priority) {
        order("prioritize", topic, body, Integer.toString(priority));
    }

    /** Returns the recall handle. */
    public String sendAt(String topic, String body, long deliverAtMillis) {
        return order("send", topic, body, "timed", "", Long.toString(deliverAtMillis))
                .get(0);
    }

    /** Only the Java client. */
    public void setTimer(String topic, String body, String name, long deliverAtMillis) {
        order("timer", topic, body, name, Long.toString(deliverAtMillis));
    }

    public void recall(String topic, String handle) {
        order("recall", topic, handle);
    }

    /** Only for Node.js. */
    public void shutDownProducer() {
        order("shutdown");
    }

    /** {@code end} is commit, rollback, or anything else to leave the commit to the transaction check. */
    public void transact(String topic, String body, String end) {
        order("transact", topic, body, end);
    }

    /** Receives with a simple consumer and acknowledges. A filter with an equals sign is SQL. */
    public List<String> receive(String group, String topic, String filter, int count) {
        return order("receive", group, topic, filter, Integer.toString(count), "");
    }

    /** The same, but makes each message visible again after its first delivery. */
    public List<String> receiveTwice(String group, String topic, int count) {
        return order("receive", group, topic, "*", Integer.toString(2 * count), "retry");
    }

    /** The same for one response of any size. */
    public List<String> receiveAndRetry(String group, String topic) {
        return order("receive", group, topic, "*", "1", "retry");
    }

    /** Starts a push consumer, which fails on bodies that start with "fail". */
    public void push(String group, String topic) {
        order("push", group, topic);
    }

    public List<String> pushed(String group) {
        return order("pushed", group);
    }

    /** Starts a simple consumer that awaits 20 s in each receive, and acknowledges everything. */
    public void consume(String group, String topic) {
        order("consume", group, topic);
    }

    /** When each body first reached a group's running consumer, in milliseconds since 1970 and in that order. */
    public Map<String, Long> firstArrivals(String group) {
        Map<String, Long> first = new LinkedHashMap<>();
        order("arrivals", group)
                .forEach(line -> first.putIfAbsent(
                        line.substring(line.indexOf(' ') + 1), Long.valueOf(line.substring(0, line.indexOf(' ')))));
        return first;
    }

    public LiteClient lite() {
        return new LiteClient(words -> agent.order(ORDER_SECONDS, words));
    }

    private List<String> order(String... words) {
        return agent.order(ORDER_SECONDS, List.of(words));
    }
}
