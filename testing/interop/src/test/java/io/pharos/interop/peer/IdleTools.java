package io.pharos.interop.peer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Passes processes of {@code mqadmin} on from one test to the next, because each start costs seconds. They end with this JVM. */
final class IdleTools {
    private static final int MAX_FOR_RELEASE = 2;
    private static final Map<Release, Deque<AgentProcess>> IDLE = new EnumMap<>(Release.class);

    /** It is never closed. */
    private static final Lab LAB = new Lab("tools-" + ProcessHandle.current().pid());

    private IdleTools() {}

    /** Closing the result passes its process on, unless a sub-command has left a client or a thread in it. */
    static MqAdmin borrow(Release release) {
        AgentProcess agent = take(release).orElseGet(() -> new AgentProcess(LAB.toolsProcess(release)));
        return new MqAdmin(agent, () -> {
            if (!isIdle(agent) || !offer(release, agent)) {
                agent.child().close();
            }
        });
    }

    private static boolean isIdle(AgentProcess agent) {
        return agent.child().isAlive() && agent.order(60, List.of("idle")).equals(List.of("true"));
    }

    private static synchronized Optional<AgentProcess> take(Release release) {
        return Optional.ofNullable(idle(release).poll());
    }

    private static synchronized boolean offer(Release release, AgentProcess agent) {
        return idle(release).size() < MAX_FOR_RELEASE && idle(release).add(agent);
    }

    private static Deque<AgentProcess> idle(Release release) {
        return IDLE.computeIfAbsent(release, first -> new ArrayDeque<>());
    }
}
