package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.NotifyConsumerIdsChanged;
import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends rebalance notifications and liveness probes to clients over their own connections. Also logs and counts
 * membership events. Thread-safe; never blocks.
 */
public final class ClientCalls implements ClientEvents {
    private static final Logger LOG = LoggerFactory.getLogger(ClientCalls.class);

    /**
     * The liveness probe: a request for the running info of a group that cannot exist. The Java clients 4.9.7 and 5.5.0
     * respond without a log line and without computing anything. The C++ and Go clients log every request that they
     * respond to.
     */
    static final GetConsumerRunningInfo PROBE = new GetConsumerRunningInfo("?", "?", false);

    /** A later response still proves that the client is alive, but the call no longer waits for it. */
    private static final Duration PROBE_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LINES_PER_PERIOD = 100;

    private final LogLimiter logLimiter;
    private final LongAdder notifications = new LongAdder();
    private final LongAdder probes = new LongAdder();
    private final LongAdder probeResponses = new LongAdder();
    private final LongAdder joins = new LongAdder();
    private final Map<Leaving, LongAdder> leaves = new EnumMap<>(Leaving.class);

    public ClientCalls(Clock clock) {
        logLimiter = new LogLimiter(clock, "consumers that come and go", LOG_PERIOD, LINES_PER_PERIOD);
        for (Leaving reason : Leaving.values()) {
            leaves.put(reason, new LongAdder());
        }
    }

    @Override
    public void tell(Member member, String group) {
        notifications.increment();
        // A notification fails only with its connection, and the closing of that is reported separately.
        CompletableFuture<Void> unused = member.connection().notify(new NotifyConsumerIdsChanged(group));
    }

    @Override
    public CompletionStage<?> ask(Connection connection) {
        probes.increment();
        return connection.call(PROBE, PROBE_TIMEOUT).thenAccept(response -> probeResponses.increment());
    }

    @Override
    public void joined(String group, Member member) {
        joins.increment();
        if (logLimiter.allows()) {
            LOG.info(
                    "consumer joined group=[{}] client=[{}] peer=[{}]",
                    Quoted.bounded(group),
                    Quoted.bounded(member.clientId()),
                    member.connection().peer());
        }
    }

    @Override
    public void left(String group, Member member, Leaving reason) {
        adderOf(reason).increment();
        if (logLimiter.allows()) {
            LOG.info(
                    "consumer left group=[{}] client=[{}] peer=[{}] cause=[{}]",
                    Quoted.bounded(group),
                    Quoted.bounded(member.clientId()),
                    member.connection().peer(),
                    reason);
        }
    }

    @Override
    public void differs(String group, Member member, Member existingMember) {
        if (logLimiter.allows()) {
            LOG.warn(
                    "subscriptions differ group=[{}] difference=[{}]: each gets its own; of a queue"
                            + " it is given, a member skips the messages that it does not subscribe to",
                    Quoted.bounded(group),
                    member.differenceFrom(existingMember));
        }
    }

    @Override
    public void duplicate(String clientId, Connection existing, Connection duplicate, String consequence) {
        if (logLimiter.allows()) {
            LOG.warn(
                    "client id used twice client=[{}] peer=[{}] other=[{}]: {}; give each process an instanceName of its own",
                    Quoted.bounded(clientId),
                    existing.peer(),
                    duplicate.peer(),
                    consequence);
        }
    }

    /** The number of rebalance notifications sent to members. */
    public long notices() {
        return notifications.sum();
    }

    /** The number of liveness probes sent. */
    public long questions() {
        return probes.sum();
    }

    /** The number of probe responses received. */
    public long answers() {
        return probeResponses.sum();
    }

    /** The number of times that a member joined a group. */
    public long joins() {
        return joins.sum();
    }

    /** The number of times that a member left a group for the given reason. */
    public long leaves(Leaving reason) {
        return adderOf(reason).sum();
    }

    private LongAdder adderOf(Leaving reason) {
        return Objects.requireNonNull(leaves.get(reason));
    }
}
