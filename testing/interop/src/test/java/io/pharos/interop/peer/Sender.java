package io.pharos.interop.peer;

import java.time.Duration;
import java.util.List;

/** An Apache RocketMQ producer in its own process. It supports all send modes and keeps a ledger. */
public final class Sender implements AutoCloseable {
    private static final int SECONDS = 120;

    private final Ledgers ledgers = new Ledgers();
    private final ChildJvm child;
    private final AgentProcess agent;

    Sender(ChildJvm child) {
        this.child = child;
        this.agent = new AgentProcess(child);
    }

    /**
     * The result of one send.
     *
     * @param millis the time at which the producer got the result
     * @param topic the destination
     * @param body its number
     * @param outcome {@code ok}, or what went wrong
     * @param broker the name of the broker that stored it; empty if it is not known
     * @param queueId the queue, or -1
     * @param offset in the queue, or -1
     */
    public record Sent(
            long millis, String topic, String body, String outcome, String broker, int queueId, long offset) {
        /** Whether a broker has acknowledged the message. */
        public boolean ok() {
            return outcome.equals("ok");
        }
    }

    /**
     * Sends numbered messages in the mode {@code sync}, {@code async}, {@code oneway}, {@code batch} or
     * {@code ordered}.
     */
    public void send(String way, String topic, int first, int count) {
        agent.order(SECONDS, List.of("send", way, topic, Integer.toString(first), Integer.toString(count)));
    }

    /** Sends a request and returns the body of its reply, or the failure. */
    public String ask(String topic, String body, int millis) {
        return agent.order(SECONDS, List.of("ask", topic, body, Integer.toString(millis)))
                .get(0);
    }

    /** Starts to send numbered messages at a rate. */
    public void stream(String topic, int perSecond, int threads, int first) {
        agent.order(
                SECONDS,
                List.of(
                        "stream",
                        topic,
                        Integer.toString(perSecond),
                        Integer.toString(threads),
                        Integer.toString(first)));
    }

    /** Ends the stream, waits for the last results, and returns the next unused number. */
    public int halt() {
        return Integer.parseInt(agent.order(SECONDS, List.of("halt")).get(0));
    }

    /** The duration of the slowest {@code sync} send since the last call. */
    public Duration slowest() {
        return Duration.ofMillis(
                Long.parseLong(agent.order(SECONDS, List.of("slowest")).get(0)));
    }

    /** Replaces the producer's name servers with this list, which semicolons separate. */
    public void setNameServers(String addresses) {
        agent.order(SECONDS, List.of("nameServers", addresses));
    }

    /** Fetches a topic's route now, instead of at the next poll. */
    public void refreshRoute(String topic) {
        agent.order(SECONDS, List.of("refresh", topic));
    }

    /** The results of all sends so far. */
    public List<Sent> sent() {
        return ledgers.read(child.directory().resolve("sent.txt")).stream()
                .map(words -> new Sent(
                        Long.parseLong(words.get(0)),
                        words.get(1),
                        words.get(2),
                        words.get(3),
                        words.get(4),
                        Integer.parseInt(words.get(5)),
                        Long.parseLong(words.get(6))))
                .toList();
    }

    @Override
    public void close() {
        child.close();
    }
}
