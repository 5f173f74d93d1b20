package io.pharos.interop.peer;

import io.pharos.admin.internal.restart.RollingRestart;
import io.pharos.admin.internal.restart.ServerAction;
import io.pharos.admin.internal.rpc.AdminClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code pharos restart} for the processes of a lab. */
public final class LabRestart {
    private LabRestart() {}

    /** Restarts the servers one at a time, and returns when the last one serves again. */
    public static void roll(AdminClient admin, List<NameServer> nameServers, List<Broker> brokers)
            throws InterruptedException {
        Map<String, Runnable> restarts = new HashMap<>();
        brokers.forEach(broker -> restarts.put(broker.address(), () -> {
            broker.child().terminate();
            broker.restart();
        }));
        nameServers.forEach(server -> restarts.put(server.address(), () -> {
            server.child().terminate();
            server.restart();
        }));
        ServerAction action =
                server -> CompletableFuture.runAsync(restarts.get(server.address()), task -> new Thread(task).start());
        new RollingRestart(
                        admin,
                        new RollingRestart.Options(action, Duration.ofMinutes(3), false, RollingRestart.Resume.NEVER),
                        System.out::println)
                .run();
    }
}
