package io.pharos.broker.replication.failover;

import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.route.Names;
import io.pharos.server.peer.BuildCheck;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps one heartbeat outstanding at the controller's leader, which it finds by trying each. Runs on the loop. */
final class ControllerLink {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMillis(40);
    private static final Duration RETRY_REFUSED = Duration.ofSeconds(1);

    private final ReplicaContext context;
    private final List<String> configured;
    private final LongFunction<ReplicaHeartbeat> heartbeat;
    private final Consumer<ReplicaHeartbeat.Answer> listener;
    private final Consumer<List<String>> changed;
    private List<String> addresses;
    private long rosterVersion;
    private volatile List<String> controllers;
    private long sequence;
    private @Nullable String learned;
    private int current;
    private int failures;
    private boolean stopped;
    private @Nullable String problem = "no controller has responded yet";

    /**
     * Creates a link.
     *
     * @param heartbeat makes the heartbeat with a sequence number
     * @param changed receives the controllers that an operator's command has set; empty if the configured ones apply
     */
    ControllerLink(
            ReplicaContext context,
            List<String> addresses,
            LongFunction<ReplicaHeartbeat> heartbeat,
            Consumer<ReplicaHeartbeat.Answer> listener,
            Consumer<List<String>> changed) {
        this.changed = changed;
        this.context = context;
        this.configured = addresses;
        this.addresses = addresses;
        this.controllers = addresses;
        this.heartbeat = heartbeat;
        this.listener = listener;
    }

    /** Why the last heartbeat failed; null if it did not. */
    @Nullable
    String problem() {
        return problem;
    }

    /** One address for each controller, once one of them has responded. Thread-safe. */
    List<String> controllers() {
        return controllers;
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
        if (response != null) {
            learn(response);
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

    /**
     * Adds the voters' own addresses if fewer are configured, such as one service name for all. A complete list stays as it
     * is, because the voters' addresses may be unreachable behind NAT.
     *
     * <p>After a change by command, only the voters' addresses are used, because a removed host would delay each search
     * for the leader.
     */
    private void learn(Command response) {
        String peers = response.ext().get("peers");
        String number = response.ext().get(ControllerList.VERSION_KEY);
        long version = number != null && number.matches("\\d{1,18}") ? Long.parseLong(number) : 0;
        // Only the leader is sure to have the latest list.
        boolean leader = response.code() == ResponseCode.SUCCESS;
        if (peers == null || (version < rosterVersion && !leader)) {
            return;
        }
        String list = version + " " + leader + " " + peers;
        if (list.equals(learned) && failures == 0) {
            return;
        }
        learned = list;
        rosterVersion = version;
        List<String> voters = Stream.of(peers.split(";", -1))
                .map(peer -> peer.substring(peer.indexOf(':') + 1))
                .filter(address -> Names.addressProblem(address) == null)
                .toList();
        String inUse = addresses.get(current);
        boolean byCommand = version > 0 && !voters.isEmpty();
        controllers = byCommand || voters.size() > configured.size() ? voters : configured;
        // Behind mapped ports, the leader responds at a configured address only.
        addresses = byCommand && leader && voters.contains(inUse) ? voters : withConfigured();
        if (leader) {
            changed.accept(byCommand ? voters : List.of());
        }
        current = Math.max(0, addresses.indexOf(inUse));
    }

    private List<String> withConfigured() {
        return Stream.concat(configured.stream(), controllers.stream())
                .distinct()
                .toList();
    }

    private void retry(long sent, Exception reason) {
        boolean definite = reason instanceof Peers.Refused refused && refused.code() != ReplicaHeartbeat.NOT_LEADER;
        failures++;
        if (definite) {
            problem = reason.getMessage();
        } else if (reason instanceof BuildCheck.TooOld) {
            // The search for the leader goes on, but this problem says more than its failure would.
            problem = reason.getMessage();
            failures = 0;
        } else if (failures > 2 * addresses.size()) {
            problem =
                    "no leader among the controllers " + String.join(";", addresses) + "; a majority of them must run";
            addresses = withConfigured();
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
