package io.pharos.interop.peer;

import java.util.ArrayList;
import java.util.List;

/** A process with Apache RocketMQ consumers. Their ledgers remain readable after the process has ended. */
public final class Receiver implements AutoCloseable {
    private static final int SECONDS = 60;

    private final Ledgers ledgers = new Ledgers();
    private final ChildJvm child;
    private final AgentProcess agent;

    Receiver(ChildJvm child) {
        this.child = child;
        this.agent = new AgentProcess(child);
    }

    /**
     * A message as delivered to a listener.
     *
     * @param millis the time of delivery
     * @param topic its topic
     * @param broker the name of the broker
     * @param queueId its queue
     * @param offset in its queue
     * @param reconsumeTimes how often it had been consumed before
     * @param body its number
     * @param response {@code ok} or {@code failed}
     */
    public record Consumed(
            long millis,
            String topic,
            String broker,
            int queueId,
            long offset,
            int reconsumeTimes,
            String body,
            String response) {
        /** Topic, broker and queue in one. */
        public String queue() {
            return topic + "@" + broker + "@" + queueId;
        }
    }

    /**
     * Starts a consumer.
     *
     * @param name of the consumer in this process
     * @param way {@code concurrently}, {@code orderly}, {@code broadcasting}, {@code pull} or {@code answering}
     * @param topicsAndOptions topics, and {@code key=value} as the agent knows them
     */
    public void start(String name, String way, String group, String... topicsAndOptions) {
        List<String> words = new ArrayList<>(List.of("start", name, way, group));
        words.addAll(List.of(topicsAndOptions));
        agent.order(SECONDS, words);
    }

    /** Lets an {@code answering} consumer send its replies from now on. */
    public void reply(String name) {
        agent.order(SECONDS, List.of("reply", name));
    }

    /** Replaces a push consumer's name servers with this list, which semicolons separate. */
    public void setNameServers(String name, String addresses) {
        agent.order(SECONDS, List.of("nameServers", name, addresses));
    }

    /** Shuts a consumer down properly. */
    public void stop(String name) {
        agent.order(SECONDS, List.of("stop", name));
    }

    /** The messages that a consumer has received so far, in order. */
    public List<Consumed> consumed(String name) {
        return ledgers.read(child.directory().resolve(name + ".txt")).stream()
                .map(words -> new Consumed(
                        Long.parseLong(words.get(0)),
                        words.get(1),
                        words.get(2),
                        Integer.parseInt(words.get(3)),
                        Long.parseLong(words.get(4)),
                        Integer.parseInt(words.get(5)),
                        words.get(6),
                        words.get(7)))
                .toList();
    }

    /** Its process. */
    public ChildJvm child() {
        return child;
    }

    @Override
    public void close() {
        child.close();
    }
}
