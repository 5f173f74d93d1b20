package io.pharos.broker.client.session;

import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which clients and groups a heartbeat registers. A group that may not be created is skipped. If identical
 * subscriptions are required, a group whose members subscribe differently is rejected. If duplicate client ids are
 * refused, a client is rejected while another live client has its id. Thread-safe; never blocks.
 */
final class HeartbeatAdmission {
    /** A client waits three seconds for the response to its heartbeat. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatAdmission.class);
    private static final Duration LOG_PERIOD = Duration.ofMinutes(1);
    private static final int LOG_LINES = 10;

    /** A heartbeat with more faulty entries is refused as a whole. */
    private static final int MAX_FAULTS = 100;

    private final LogLimiter logLimiter;
    private final Clients clients;
    private final HeartbeatGroups groups;
    private final Predicate<Connection> subscribed;
    private final FullHeartbeats full = new FullHeartbeats();

    /**
     * Creates the admission check.
     *
     * @param subscribed called for each heartbeat after it takes effect; returns whether the client still has pulls for
     *     a subscription that it has not reported
     */
    HeartbeatAdmission(Clients clients, HeartbeatGroups groups, Predicate<Connection> subscribed) {
        this.clients = clients;
        logLimiter = new LogLimiter(clients.clock(), "faulty heartbeat entries", LOG_PERIOD, LOG_LINES);
        this.groups = groups;
        this.subscribed = subscribed;
    }

    /** Handles HEART_BEAT. A rejection is either thrown or completes the returned stage exceptionally. */
    CompletionStage<Reply> heartbeat(HeartBeat request, Exchange exchange) {
        List<RequestFailed> faults = new ArrayList<>();
        Consumer<RequestFailed> skipped = fault -> {
            if (faults.size() == MAX_FAULTS) {
                throw fault;
            }
            faults.add(fault);
        };
        HeartBeatBody valid =
                filterGroups(HeartBeatBody.decode(request.body(), skipped), group -> isAllowed(group, skipped));
        if (faults.isEmpty()) {
            return heartbeat(valid, exchange);
        }
        if (valid.consumerGroups().isEmpty() && valid.producerGroups().isEmpty()) {
            throw faults.get(0);
        }
        String remark = "faulty entries skipped: " + faults.size() + "; the first: "
                + faults.get(0).remark();
        if (logLimiter.allows()) {
            LOG.warn(
                    "heartbeat accepted in part client=[{}] peer=[{}]: {}",
                    Quoted.bounded(valid.clientId()),
                    exchange.connection().peer(),
                    remark);
        }
        return heartbeat(valid, exchange)
                .thenApply(reply -> new Reply(reply.code(), remark, reply.ext(), reply.body()));
    }

    private CompletionStage<Reply> heartbeat(HeartBeatBody reported, Exchange exchange) {
        boolean isKnown = clients.session(exchange.connection().id(), reported.clientId()) != null;
        HeartBeatBody body = isKnown ? reported : full.complete(reported);
        SortedMap<String, String> differences = differencesOf(body, exchange.connection());
        if (differences.isEmpty()) {
            return admit(body, exchange);
        }
        // The client's other consumer groups and its producer groups are still registered.
        return admit(filterGroups(body, group -> !differences.containsKey(group)), exchange)
                .thenApply(reply -> {
                    String group = differences.firstKey();
                    throw new RequestFailed(
                            ResponseCode.SYSTEM_ERROR,
                            "group[" + Quoted.bounded(group) + "] " + differences.get(group)
                                    + "; all members of a group must subscribe alike");
                });
    }

    /** A group that does not exist and may not be created is skipped, as by Apache RocketMQ. */
    private boolean isAllowed(String group, Consumer<RequestFailed> skipped) {
        try {
            return groups.isAllowed(group);
        } catch (RequestFailed illegalName) {
            skipped.accept(illegalName);
            return false;
        }
    }

    /**
     * Describes, by group, how a client's subscriptions differ from the members'. Empty unless they must be identical.
     */
    private SortedMap<String, String> differencesOf(HeartBeatBody heartbeat, Connection connection) {
        SortedMap<String, String> differences = new TreeMap<>();
        if (!clients.requiresSameSubscriptions() || heartbeat.leavesSubscriptionsOut()) {
            return differences;
        }
        Session session = new Session(connection, heartbeat.clientId(), null, 0);
        for (Membership reported : heartbeat.consumerGroups().values()) {
            ConsumerGroup group = clients.group(reported.group());
            Member other = group == null ? null : group.firstOtherThan(session.key());
            Member member = new Member(session, reported, true, 0, 0);
            if (other != null && !member.subscribesAs(other)) {
                differences.put(reported.group(), member.differenceFrom(other));
            }
        }
        return differences;
    }

    /** Registers a client, unless another live client has its id. */
    private CompletionStage<Reply> admit(HeartBeatBody body, Exchange exchange) {
        Connection holder = holderOf(body, exchange.connection());
        if (holder == null) {
            return register(body, exchange);
        }
        return holder.call(ClientCalls.PROBE, PROBE_TIMEOUT)
                .handle((response, failure) -> response != null)
                .thenCompose(isAlive -> {
                    if (isAlive) {
                        String why = "client id [" + Quoted.bounded(body.clientId()) + "] is in use by " + holder.peer()
                                + "; give each process an instanceName of its own";
                        clients.refuse(exchange.connection(), why);
                        throw new RequestFailed(ResponseCode.SYSTEM_ERROR, why);
                    }
                    return register(body, exchange);
                });
    }

    /**
     * Returns the connection that already owns the client's id if duplicates are refused; null if the client may join.
     */
    private @Nullable Connection holderOf(HeartBeatBody heartbeat, Connection connection) {
        Session own = clients.session(connection.id(), heartbeat.clientId());
        boolean isJoining =
                heartbeat.consumerGroups().values().stream().anyMatch(reported -> !reported.isBroadcasting())
                        && (own == null || !own.sharesQueues());
        return isJoining ? clients.holderOf(heartbeat.clientId(), connection.id()) : null;
    }

    /** Returns the heartbeat with only the matching consumer groups. */
    private static HeartBeatBody filterGroups(HeartBeatBody body, Predicate<String> wanted) {
        SortedMap<String, Membership> rest = new TreeMap<>(body.consumerGroups());
        rest.keySet().removeIf(group -> !wanted.test(group));
        return rest.size() == body.consumerGroups().size()
                ? body
                : new HeartBeatBody(
                        body.clientId(), body.producerGroups(), rest, body.fingerprint(), body.withoutSubscriptions());
    }

    /** Registers the client before its groups are persisted, so that its next request cannot overtake the heartbeat. */
    private CompletionStage<Reply> register(HeartBeatBody body, Exchange exchange) {
        boolean needsSubscriptions = clients.heartbeat(body, exchange.connection(), exchange.command());
        full.record(body);
        // Apache RocketMQ's clients renew their subscription versions when they are assigned other queues. Fingerprints
        // do not reveal that, and the client skips the heartbeat that would if another one is in flight.
        boolean isOutdated = subscribed.test(exchange.connection());
        Reply reply = Reply.ok(
                new HeartBeat.Answer(true, body.fingerprint() == 0 || needsSubscriptions || isOutdated).toExt());
        return groups.create(
                        body.consumerGroups().values(), exchange.connection().host())
                .thenApply(created -> reply);
    }
}
