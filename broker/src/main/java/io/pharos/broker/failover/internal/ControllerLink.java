package io.pharos.broker.failover.internal;

import io.pharos.broker.replication.internal.ReplicaContext;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.server.internal.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Keeps one heartbeat outstanding at the controller's leader, which it finds by trying each. Runs on the loop. */
final class ControllerLink {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMillis(40);
    private static final Duration RETRY_REFUSED = Duration.ofSeconds(1);

    private final ReplicaContext context;
    private final List<String> addresses;
    private final LongFunction<ReplicaHeartbeat> heartbeat;
    private final Consumer<ReplicaHeartbeat.Answer> listener;
    private long sequence;
    private int current;
    private int failures;
    private boolean stopped;
    private @Nullable String problem = "no controller has responded yet";

    /**
     * Creates a link.
     *
     * @param heartbeat makes the heartbeat with a sequence number
     */
    ControllerLink(
            ReplicaContext context,
            List<String> addresses,
            LongFunction<ReplicaHeartbeat> heartbeat,
            Consumer<ReplicaHeartbeat.Answer> listener) {
        this.context = context;
        this.addresses = addresses;
        this.heartbeat = heartbeat;
        this.listener = listener;
    }

    /** Why the last heartbeat failed; null if it did not. */
    @Nullable
    String problem() {
        return problem;
    }

    void stop() {
        stopped = true;
    }

    /** Sends a heartbeat now. It supersedes the outstanding one. */
    void send() {
        if (stopped) {
            return;
        }
        long sent = ++sequence;
        String address = addresses.get(current);
        var unused = context.peers()
                .call(address, heartbeat.apply(sent), TIMEOUT)
                .whenComplete((response, failure) -> context.execute(() -> received(sent, address, response, failure)));
    }

    private void received(long sent, String address, @Nullable Command response, @Nullable Throwable failure) {
        if (stopped) {
            return;
        }
        ReplicaHeartbeat.Answer answer;
        try {
            answer = ReplicaHeartbeat.Answer.decode(
                    Peers.require(address, response, failure).body());
        } catch (IOException | RequestFailed refused) {
            if (sent == sequence) {
                retry(sent, refused);
            }
            return;
        }
        problem = null;
        failures = 0;
        listener.accept(answer);
        if (sent == sequence) {
            send();
        }
    }

    private void retry(long sent, Exception reason) {
        boolean definite = reason instanceof Peers.Refused refused && refused.code() != ReplicaHeartbeat.NOT_LEADER;
        failures++;
        if (definite) {
            problem = reason.getMessage();
        } else if (failures > 2 * addresses.size()) {
            problem =
                    "no leader among the controllers " + String.join(";", addresses) + "; a majority of them must run";
        }
        if (!definite) {
            current = (current + 1) % addresses.size();
        }
        context.later(definite ? RETRY_REFUSED : RETRY, () -> {
            if (sent == sequence) {
                send();
            }
        });
    }
}
