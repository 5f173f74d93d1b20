package io.pharos.interop.peer;

import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.util.List;

/** Apache RocketMQ's message store, without a broker, in its own process. */
public final class ApacheStore implements AutoCloseable {
    private static final int SECONDS = 120;

    private final ChildJvm child;
    private final AgentProcess agent;

    ApacheStore(ChildJvm child) {
        this.child = child;
        this.agent = new AgentProcess(child);
    }

    /** The command-line arguments of the store agent. */
    static List<String> arguments(Path directory, int segmentBytes, int queueFileBytes) {
        return List.of(
                directory.toString(),
                Integer.toString(segmentBytes),
                Integer.toString(queueFileBytes),
                Integer.toString(TestPorts.reserve()));
    }

    /** Stores messages whose bodies are consecutive numbers, and returns the queue offset of the last. */
    public long write(String topic, int queue, int first, int count) {
        List<String> words =
                List.of("write", topic, Integer.toString(queue), Integer.toString(first), Integer.toString(count));
        return Long.parseLong(agent.order(SECONDS, words).get(0));
    }

    /** The bodies of all messages of a queue. */
    public List<Integer> read(String topic, int queue) {
        return agent.order(SECONDS, List.of("read", topic, Integer.toString(queue))).stream()
                .map(Integer::valueOf)
                .toList();
    }

    /** Closes the store properly and ends the process. */
    public void stop() {
        agent.order(SECONDS, List.of("stop"));
        child.close();
    }

    /** Ends the process as {@code kill -9} does. */
    public void kill() {
        child.kill();
    }

    @Override
    public void close() {
        child.close();
    }
}
