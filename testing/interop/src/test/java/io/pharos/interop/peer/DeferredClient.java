package io.pharos.interop.peer;

import java.util.List;

/**
 * A process with a release's transactional producer and filtering consumer. See {@code DeferredAgent} for its commands.
 */
public final class DeferredClient {
    private static final int SECONDS = 120;

    private final AgentProcess agent;

    DeferredClient(ChildJvm child) {
        agent = new AgentProcess(child);
    }

    /** Executes a command and returns the words of the response. */
    public List<String> order(String... words) {
        return agent.order(SECONDS, List.of(words));
    }
}
