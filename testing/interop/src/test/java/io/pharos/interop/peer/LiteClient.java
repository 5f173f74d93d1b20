package io.pharos.interop.peer;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The lite consumers of a {@link GrpcClient} for Java, by labels. Messages are described as {@code name|body|attempt}. */
public final class LiteClient {
    private final Function<List<String>, List<String>> agent;

    LiteClient(Function<List<String>, List<String>> agent) {
        this.agent = agent;
    }

    public void send(String topic, String name, String body) {
        order("send", topic, name, body);
    }

    /** Starts a push consumer. It fails on bodies that start with "fail", and suspends once on "suspend". */
    public void push(String consumer, String group, String topic) {
        order("push", consumer, group, topic);
    }

    /** Starts a simple consumer. */
    public void simple(String consumer, String group, String topic) {
        order("simple", consumer, group, topic);
    }

    public void subscribe(String consumer, String name) {
        order("subscribe", consumer, name, "");
    }

    public void subscribeAt(String consumer, String name, long offset) {
        order("subscribe", consumer, name, Long.toString(offset));
    }

    /** Closes a push consumer. */
    public void close(String consumer) {
        order("close", consumer);
    }

    /** The names that a push consumer believes it has. */
    public List<String> names(String consumer) {
        return order("names", consumer);
    }

    public List<String> pushed(String consumer) {
        return order("pushed", consumer);
    }

    /** One receive call of a simple consumer, which acknowledges the messages. */
    public List<String> receive(String consumer, long invisibleMillis) {
        return order("receive", consumer, Long.toString(invisibleMillis));
    }

    private List<String> order(String... words) {
        return agent.apply(Stream.concat(Stream.of("lite"), Stream.of(words)).toList());
    }
}
