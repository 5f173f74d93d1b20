package io.pharos.broker.replication.mirror;

import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mirror.GetRegion;
import io.pharos.protocol.internal.mirror.GetRegion.Report;
import io.pharos.protocol.namesrv.GetBrokerMemberGroup;
import io.pharos.protocol.route.BrokerMemberGroup;
import io.pharos.protocol.route.Names;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the group's other replicas, in both regions, what they know. It finds them through the name servers, the standbys in the log, and each
 * other. Runs on the replication loop.
 */
final class RegionSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(RegionSurvey.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration NAME_SERVER_PERIOD = Duration.ofSeconds(1);
    private static final int MAX_REPLICAS = 64;

    private final ReplicaContext context;
    private final Peers peers;
    private final BrokerIdentity self;
    private final MirrorHost host;
    private final Supplier<Duration> period;
    private final Runnable listener;

    private final Map<String, Target> nameServers = new TreeMap<>();
    private final Map<String, Target> replicas = new TreeMap<>();
    private boolean stopped;

    /** A server that is asked, with at most one request in flight. */
    private static final class Target {
        boolean busy;

        /** When its last request ended; null before the first. */
        @Nullable
        Long endedNanos;

        /** The replicas that it has named. They are kept while it does not respond. */
        Collection<String> named = List.of();

        @Nullable
        Report report;
    }

    /**
     * Creates a survey that has asked nobody.
     *
     * @param period between two requests to a replica
     * @param listener is called after each request
     */
    RegionSurvey(
            ReplicaContext context,
            Peers peers,
            BrokerIdentity self,
            MirrorHost host,
            Supplier<Duration> period,
            Runnable listener) {
        this.context = context;
        this.peers = peers;
        this.self = self;
        this.host = host;
        this.period = period;
        this.listener = listener;
    }

    void stop() {
        stopped = true;
    }

    /** Whether every known server has responded or failed once. */
    boolean isComplete() {
        return Stream.concat(nameServers.values().stream(), replicas.values().stream())
                .allMatch(target -> target.endedNanos != null);
    }

    /** The latest reports of the replicas that respond, by address. */
    Map<String, Report> reports() {
        Map<String, Report> reports = new TreeMap<>();
        replicas.forEach((address, target) -> {
            if (target.report != null) {
                reports.put(address, target.report);
            }
        });
        return reports;
    }

    /** Sends the requests that are due. */
    void poll() {
        if (stopped) {
            return;
        }
        retain(nameServers, host.nameServers());
        retain(replicas, knownReplicas());
        nameServers.forEach((address, target) -> ask(
                address,
                target,
                NAME_SERVER_PERIOD,
                new GetBrokerMemberGroup(self.cluster(), self.name()),
                body -> target.named =
                        BrokerMemberGroup.decode(body).addresses().values()));
        replicas.forEach(
                (address, target) -> ask(address, target, period.get(), new GetRegion(), body -> accept(target, body)));
    }

    private List<String> knownReplicas() {
        return Stream.concat(
                        host.facts().standbys().keySet().stream(),
                        Stream.concat(nameServers.values().stream(), replicas.values().stream())
                                .flatMap(target -> target.named.stream()))
                .filter(address -> !address.equals(self.address()) && Names.addressProblem(address) == null)
                .distinct()
                .limit(MAX_REPLICAS)
                .toList();
    }

    private static void retain(Map<String, Target> targets, List<String> addresses) {
        targets.keySet().retainAll(addresses);
        addresses.forEach(address -> targets.computeIfAbsent(address, first -> new Target()));
    }

    private void accept(Target target, ByteBuffer body) {
        Report report = Report.decode(body);
        if (report.group().equals(self.name())) {
            target.report = report;
            target.named = report.members();
        }
    }

    private void ask(String address, Target target, Duration pause, Request request, Consumer<ByteBuffer> reader) {
        Long ended = target.endedNanos;
        if (target.busy || (ended != null && context.nowNanos() - ended < pause.toNanos())) {
            return;
        }
        target.busy = true;
        var unused = peers.call(address, request, TIMEOUT)
                .whenComplete((response, failure) -> context.execute(() -> {
                    target.busy = false;
                    target.endedNanos = context.nowNanos();
                    target.report = null;
                    try {
                        reader.accept(Peers.require(address, response, failure).body());
                    } catch (IOException | RequestFailed unanswered) {
                        LOG.debug("region not looked up address=[{}]", address, unanswered);
                    }
                    if (!stopped) {
                        poll();
                        listener.run();
                    }
                }));
    }
}
