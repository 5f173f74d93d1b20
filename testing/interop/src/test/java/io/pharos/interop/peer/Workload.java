package io.pharos.interop.peer;

import java.util.List;

/** Apache RocketMQ's producer and consumers under steady load, in their own process. */
public final class Workload {
    private static final int SECONDS = 120;

    private final AgentProcess agent;

    /** Message counts. An acknowledged message is missing until every group has consumed it. */
    public record Counts(
            int acknowledged, int failed, int missing, int early, int duplicates, String missingExamples) {}

    Workload(ChildJvm child) {
        agent = new AgentProcess(child);
    }

    /** Stops sending; the consumers keep running. */
    public void halt() {
        agent.order(SECONDS, List.of("halt"));
    }

    public Counts counts() {
        List<String> words = agent.order(SECONDS, List.of("counts"));
        int[] values = words.stream().limit(5).mapToInt(Integer::parseInt).toArray();
        return new Counts(values[0], values[1], values[2], values[3], values[4], words.get(5));
    }
}
