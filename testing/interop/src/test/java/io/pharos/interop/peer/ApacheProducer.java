package io.pharos.interop.peer;

import java.util.List;

/** Apache RocketMQ's producer in its own process. */
public final class ApacheProducer implements AutoCloseable {
    private static final int SECONDS = 120;

    private final ChildJvm child;
    private final AgentProcess agent;

    ApacheProducer(ChildJvm child) {
        this.child = child;
        this.agent = new AgentProcess(child);
    }

    /**
     * The result of a series of sends.
     *
     * @param stored how many the brokers have stored
     * @param failure the first failure, empty if there was none
     */
    public record Sent(int stored, String failure) {}

    /** Sends numbered messages one after the other. */
    public Sent send(String topic, int first, int count) {
        List<String> words = List.of("send", topic, Integer.toString(first), Integer.toString(count));
        List<String> response = agent.order(SECONDS, words);
        return new Sent(Integer.parseInt(response.get(0)), response.get(1));
    }

    /** The names of the brokers that it would send a topic's messages to, by the route that it has. */
    public List<String> brokers(String topic) {
        return agent.order(SECONDS, List.of("brokers", topic));
    }

    @Override
    public void close() {
        child.close();
    }
}
