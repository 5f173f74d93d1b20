package io.pharos.broker.client;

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
 * Decides on heartbeats: who comes in, and into which groups. One that may not be created is left out, and one whose members
 * subscribe otherwise is refused where all must subscribe alike. Where ids are not shared, nobody comes in while another client
 * with his lives. Thread-safe, never blocks.
 */
final class Admission {
    /** A client waits three seconds for the answer to its heartbeat. */
    private static final Duration PROOF_OF_LIFE = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
    private static final Duration LOG_PERIOD = Duration.ofMinutes(1);
    private static final int LOG_LINES = 10;

    /** A heartbeat with more faulty entries is refused as a whole. */
    private static final int MAX_FAULTS = 100;

    private final LogLimiter noise;
    private final Clients clients;
    private final HeartbeatGroups groups;
    private final Predicate<Connection> subscribed;
    private final FullHeartbeats full = new FullHeartbeats();

    /**
     * Has let nobody in yet.
     *
     * @param subscribed is told of each heartbeat, once it counts; gives whether the client pulls by what it has not said
     */
    Admission(Clients clients, HeartbeatGroups groups, Predicate<Connection> subscribed) {
        this.clients = clients;
        noise = new LogLimiter(clients.clock(), "faulty heartbeat entries", LOG_PERIOD, LOG_LINES);
        this.groups = groups;
        this.subscribed = subscribed;
    }

    /** Answers HEART_BEAT. A refusal is thrown, or comes as the answer. */
    CompletionStage<Reply> heartbeat(HeartBeat request, Exchange exchange) {
        List<RequestFailed> faults = new ArrayList<>();
        Consumer<RequestFailed> skipped = fault -> {
            if (faults.size() == MAX_FAULTS) {
                throw fault;
            }
            faults.add(fault);
        };
        HeartBeatBody valid = only(HeartBeatBody.decode(request.body(), skipped), group -> isAllowed(group, skipped));
        if (faults.isEmpty()) {
            return heartbeat(valid, exchange);
        }
        if (valid.consumerGroups().isEmpty() && valid.producerGroups().isEmpty()) {
            throw faults.get(0);
        }
        String remark = "faulty entries skipped: " + faults.size() + "; the first: "
                + faults.get(0).remark();
        if (noise.allows()) {
            LOG.warn(
                    "heartbeat accepted in part client=[{}] peer=[{}]: {}",
                    Quoted.bounded(valid.clientId()),
                    exchange.connection().peer(),
                    remark);
        }
        return heartbeat(valid, exchange)
                .thenApply(reply -> new Reply(reply.code(), remark, reply.ext(), reply.body()));
    }

    private CompletionStage<Reply> heartbeat(HeartBeatBody said, Exchange exchange) {
        boolean isKnown = clients.session(exchange.connection().id(), said.clientId()) != null;
        HeartBeatBody body = isKnown ? said : full.complete(said);
        SortedMap<String, String> differences = differencesOf(body, exchange.connection());
        if (differences.isEmpty()) {
            return admitted(body, exchange);
        }
        // Its other groups, and what it produces, go on.
        return admitted(only(body, group -> !differences.containsKey(group)), exchange)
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

    /** How a client subscribes otherwise than the members of a group, by group, where all must subscribe alike. */
    private SortedMap<String, String> differencesOf(HeartBeatBody beat, Connection connection) {
        SortedMap<String, String> differences = new TreeMap<>();
        if (!clients.mustSubscribeAlike() || beat.leavesSubscriptionsOut()) {
            return differences;
        }
        Session session = new Session(connection, beat.clientId(), null, 0);
        for (Membership said : beat.consumerGroups().values()) {
            ConsumerGroup group = clients.group(said.group());
            Member other = group == null ? null : group.firstBeside(session.key());
            Member member = new Member(session, said, true, 0, 0);
            if (other != null && !member.subscribesAs(other)) {
                differences.put(said.group(), member.differenceFrom(other));
            }
        }
        return differences;
    }

    /** Lets a client in, unless its id is another's. */
    private CompletionStage<Reply> admitted(HeartBeatBody body, Exchange exchange) {
        Connection holder = holderOf(body, exchange.connection());
        if (holder == null) {
            return registered(body, exchange);
        }
        return holder.call(ClientCalls.QUESTION, PROOF_OF_LIFE)
                .handle((answer, failure) -> answer != null)
                .thenCompose(isAlive -> {
                    if (isAlive) {
                        String why = "client id [" + Quoted.bounded(body.clientId()) + "] is in use by " + holder.peer()
                                + "; give each process an instanceName of its own";
                        clients.refuse(exchange.connection(), why);
                        throw new RequestFailed(ResponseCode.SYSTEM_ERROR, why);
                    }
                    return registered(body, exchange);
                });
    }

    /** Whom a client's id belongs to already, when ids are not shared; null when it may come in. */
    private @Nullable Connection holderOf(HeartBeatBody beat, Connection connection) {
        Session own = clients.session(connection.id(), beat.clientId());
        boolean comesIn = beat.consumerGroups().values().stream().anyMatch(said -> !said.isBroadcasting())
                && (own == null || !own.sharesQueues());
        return comesIn ? clients.holderOf(beat.clientId(), connection.id()) : null;
    }

    /** A heartbeat with these of its consumer groups. */
    private static HeartBeatBody only(HeartBeatBody body, Predicate<String> wanted) {
        SortedMap<String, Membership> rest = new TreeMap<>(body.consumerGroups());
        rest.keySet().removeIf(group -> !wanted.test(group));
        return rest.size() == body.consumerGroups().size()
                ? body
                : new HeartBeatBody(
                        body.clientId(), body.producerGroups(), rest, body.fingerprint(), body.withoutSubscriptions());
    }

    /** The client is there before its groups are on the disk: what it does next must not overtake this. */
    private CompletionStage<Reply> registered(HeartBeatBody body, Exchange exchange) {
        boolean unknown = clients.heartbeat(body, exchange.connection(), exchange.command());
        full.note(body);
        // Stock clients renew the versions of their subscriptions when they are given other queues. Fingerprints do not
        // tell, and the heartbeat that would is left out when another one is under way.
        boolean isBehind = subscribed.test(exchange.connection());
        Reply reply = Reply.ok(new HeartBeat.Answer(true, body.fingerprint() == 0 || unknown || isBehind).toExt());
        return groups.create(
                        body.consumerGroups().values(), exchange.connection().host())
                .thenApply(created -> reply);
    }
}
