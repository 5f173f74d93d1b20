package io.pharos.broker.client;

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
 * Tells clients of each other and asks them for signs of life, over their own connections; writes and counts what happens
 * to them. Thread-safe; never blocks.
 */
public final class ClientCalls implements ClientEvents {
    private static final Logger LOG = LoggerFactory.getLogger(ClientCalls.class);

    /**
     * How a consumer fares in a group that nobody can be in. The Java clients 4.9.7 and 5.5.0 respond without a log line and
     * without computing anything. The C++ and Go clients log every request that they respond to.
     */
    static final GetConsumerRunningInfo QUESTION = new GetConsumerRunningInfo("?", "?", false);

    /** A later answer is a sign of life all the same, but nobody waits for it. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LINES_PER_PERIOD = 100;

    private final LogLimiter noise;
    private final LongAdder notices = new LongAdder();
    private final LongAdder questions = new LongAdder();
    private final LongAdder answers = new LongAdder();
    private final LongAdder joins = new LongAdder();
    private final Map<Leaving, LongAdder> leaves = new EnumMap<>(Leaving.class);

    /** Has counted nothing yet. */
    public ClientCalls(Clock clock) {
        noise = new LogLimiter(clock, "consumers that come and go", LOG_PERIOD, LINES_PER_PERIOD);
        for (Leaving why : Leaving.values()) {
            leaves.put(why, new LongAdder());
        }
    }

    @Override
    public void tell(Member member, String group) {
        notices.increment();
        // One that fails does so with its connection, whose end is heard of.
        CompletableFuture<Void> unused = member.connection().notify(new NotifyConsumerIdsChanged(group));
    }

    @Override
    public CompletionStage<?> ask(Connection connection) {
        questions.increment();
        return connection.call(QUESTION, PATIENCE).thenAccept(answer -> answers.increment());
    }

    @Override
    public void joined(String group, Member member) {
        joins.increment();
        if (noise.allows()) {
            LOG.info(
                    "consumer joined group=[{}] client=[{}] peer=[{}]",
                    Quoted.bounded(group),
                    Quoted.bounded(member.clientId()),
                    member.connection().peer());
        }
    }

    @Override
    public void left(String group, Member member, Leaving why) {
        adderOf(why).increment();
        if (noise.allows()) {
            LOG.info(
                    "consumer left group=[{}] client=[{}] peer=[{}] cause=[{}]",
                    Quoted.bounded(group),
                    Quoted.bounded(member.clientId()),
                    member.connection().peer(),
                    why);
        }
    }

    @Override
    public void differs(String group, Member member, Member before) {
        if (noise.allows()) {
            LOG.warn(
                    "subscriptions differ group=[{}] difference=[{}]: each gets its own; of a queue"
                            + " it is given, a member skips the messages that it does not subscribe to",
                    Quoted.bounded(group),
                    member.differenceFrom(before));
        }
    }

    @Override
    public void duplicate(String clientId, Connection there, Connection also, String consequence) {
        if (noise.allows()) {
            LOG.warn(
                    "client id used twice client=[{}] peer=[{}] other=[{}]: {}; give each process an instanceName of its own",
                    Quoted.bounded(clientId),
                    there.peer(),
                    also.peer(),
                    consequence);
        }
    }

    /** Members that were told that others have come or gone. */
    public long notices() {
        return notices.sum();
    }

    /** Signs of life that were asked for. */
    public long questions() {
        return questions.sum();
    }

    /** Signs of life that came when asked for. */
    public long answers() {
        return answers.sum();
    }

    /** Members that came into a group. */
    public long joins() {
        return joins.sum();
    }

    /** Members that left a group for a reason. */
    public long leaves(Leaving why) {
        return adderOf(why).sum();
    }

    private LongAdder adderOf(Leaving why) {
        return Objects.requireNonNull(leaves.get(why));
    }
}
