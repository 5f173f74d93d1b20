package io.pharos.testcluster;

import java.util.List;

/** Provides the machines of a {@link TestCluster}. Settings are {@code key=value}, and all other settings override them. */
public interface Backend {
    /** Called once for each server, with a name such as {@code nameserver1}, {@code a} or {@code a-2}. */
    Host host(String name);

    default List<String> nameServerSettings() {
        return List.of();
    }

    default List<String> brokerSettings() {
        return List.of();
    }

    /** Runs independent starts or stops, and returns when all have ended. */
    default void runAll(List<Runnable> tasks) {
        tasks.forEach(Runnable::run);
    }
}
