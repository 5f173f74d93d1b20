package io.pharos.broker.state.offset;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.state.position.KeptTopics;
import io.pharos.broker.state.position.QueueEnds;
import io.pharos.broker.state.position.Start;
import io.pharos.broker.state.position.Start.State;
import io.pharos.broker.state.position.StartPeers;
import io.pharos.broker.state.position.Starts;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the groups' starts, and agrees on the earliest with the other broker groups. Thread-safe.
 *
 * <p>A polling group that still pulls 15 s after it has received messages, and has committed none, gets a new start
 * with its next consumer. Other broker groups learn a polling group's start only after its first commit.
 */
final class GroupStarts implements Starts {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStarts.class);

    private static final StartPeers NO_PEERS = (group, topic, own) -> CompletableFuture.completedFuture(List.of());

    /** What fits into a stored line. */
    private static final Pattern NAME = Pattern.compile("\\S{1,255}");

    /** Apache RocketMQ's lite pull consumer commits every 5 s, and sends its commits at most 10 s later. */
    private static final Duration COMMIT_DELAY = Duration.ofSeconds(15);

    /** A group whose delivery is forgotten keeps its start for longer. */
    private static final int MAX_FIRST_DELIVERIES = 2_000;

    final StartTable table;

    /** When each group with an idle start has first received messages. */
    private final Cache<GroupTopic, Delivery> firstDeliveries = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_FIRST_DELIVERIES)
            .build();

    private final ExtensionPoint<StartPeers> peers = new ExtensionPoint<>(StartPeers.class);
    private final ExtensionPoint<KeptTopics> keptTopics = new ExtensionPoint<>(KeptTopics.class);
    private final Offsets offsets;
    private final ProgressTable progress;
    private final OffsetQuota quota;
    private final QueueBounds bounds;
    private final QueueEnds ends;
    private final Clock clock;
    private final LogLimiter logLimiter;

    private record Delivery(long connectionId, long millis) {}

    GroupStarts(
            Offsets offsets,
            ProgressTable progress,
            OffsetQuota quota,
            QueueBounds bounds,
            QueueEnds ends,
            Clock clock) {
        this.offsets = offsets;
        this.progress = progress;
        this.quota = quota;
        this.bounds = bounds;
        this.ends = ends;
        this.clock = clock;
        table = new StartTable(offsets::logHistory);
        logLimiter = new LogLimiter(clock, "starts of groups", Duration.ofSeconds(10), 5);
    }

    @Override
    public void subscribed(String group, String topic, boolean keepsOffsets) {
        GroupTopic key = new GroupTopic(group, topic);
        if (find(key) == null && record(key, keepsOffsets ? State.BINDING : State.PROVISIONAL) && keepsOffsets) {
            CompletableFuture<?> unused = settle(group, topic);
        }
    }

    @Override
    public void restarted(String group, String topic) {
        GroupTopic key = new GroupTopic(group, topic);
        firstDeliveries.invalidate(key);
        record(key, State.IDLE);
    }

    @Override
    public void delivered(String group, String topic, long connectionId) {
        GroupTopic key = new GroupTopic(group, topic);
        if (idleStart(key) != null) {
            firstDeliveries.asMap().putIfAbsent(key, new Delivery(connectionId, clock.wallMillis()));
        }
    }

    @Override
    public void pulling(String group, String topic, long connectionId) {
        GroupTopic key = new GroupTopic(group, topic);
        Delivery first = firstDeliveries.getIfPresent(key);
        if (first != null
                && first.connectionId == connectionId
                && clock.wallMillis() - first.millis > COMMIT_DELAY.toMillis()) {
            lapse(key);
        }
    }

    private synchronized void lapse(GroupTopic key) {
        firstDeliveries.invalidate(key);
        Start start = idleStart(key);
        if (start != null) {
            put(key, start.in(State.PROVISIONAL));
        }
    }

    private @Nullable Start idleStart(GroupTopic key) {
        Start recorded = table.find(key);
        return recorded != null && recorded.state() == State.IDLE ? recorded : null;
    }

    @Override
    public boolean applies(String group, String topic) {
        return applicable(new GroupTopic(group, topic)) != null;
    }

    private @Nullable Start applicable(GroupTopic key) {
        Start idle = idleStart(key);
        return idle != null ? idle : find(key);
    }

    /** A start replaces only a weaker one. */
    private synchronized boolean record(GroupTopic key, State state) {
        Start recorded = table.find(key);
        if (find(key) != null || (recorded != null && recorded.state().compareTo(state) <= 0)) {
            return false;
        }
        long now = clock.wallMillis();
        return put(key, new Start(ends.logEnd(), now, now, state));
    }

    /** A retry topic is always read whole. */
    private boolean isRecordedHere(String topic) {
        return offsets.isMaster() && !topic.startsWith(Names.RETRY) && bounds.exists(topic, 0);
    }

    private boolean put(GroupTopic key, Start start) {
        if (!isRecordedHere(key.topic()) || !NAME.matcher(key.group()).matches()) {
            return false;
        }
        if (table.find(key) == null && !quota.hasRoomForStart(table.size())) {
            if (logLimiter.allows()) {
                LOG.warn(
                        "start of a group not recorded; delete unused groups, or raise PHAROS_HEAP group=[{}] topic=[{}]",
                        Quoted.bounded(key.group()),
                        Quoted.bounded(key.topic()));
            }
            return false;
        }
        table.put(key, start);
        quota.countStarts(table.size());
        return true;
    }

    @Override
    public @Nullable Start find(String group, String topic) {
        return find(new GroupTopic(group, topic));
    }

    private @Nullable Start find(GroupTopic key) {
        Start recorded = table.find(key);
        if (recorded != null && recorded.state() == State.BINDING) {
            return recorded;
        }
        if (!hasOffsets(key)) {
            return keptTopics.orElse(KeptTopics.NONE).isKeptFor(key.group(), key.topic()) ? Start.BEFORE_ALL : null;
        }
        return recorded == null ? Start.BEFORE_ALL : recorded.in(State.BINDING);
    }

    private boolean hasOffsets(GroupTopic key) {
        TopicProgress committed = progress.find(key);
        return committed != null && !committed.isEmpty();
    }

    @Override
    public synchronized void offer(String group, String topic, Start start) {
        GroupTopic key = new GroupTopic(group, topic);
        Start own = applicable(key);
        // A broker group that a tool has given offsets knows less than one where the group has consumed.
        boolean isGuess = start.millis() == Start.BEFORE_ALL.millis() && hasOffsets(key);
        if (own == null || (start.millis() < own.millis() && !isGuess)) {
            put(key, start);
        } else if (own.state() == State.IDLE) {
            put(key, own.in(State.BINDING));
        }
    }

    @Override
    public CompletableFuture<?> settle(String group, String topic) {
        StartPeers others = isRecordedHere(topic) ? peers.orElse(NO_PEERS) : NO_PEERS;
        return others.exchange(group, topic, find(group, topic))
                .thenAccept(starts -> starts.forEach(start -> offer(group, topic, start)));
    }

    @Override
    public OptionalLong offset(String group, String topic, int queueId) {
        Start start = applicable(new GroupTopic(group, topic));
        if (start == null || !bounds.exists(topic, queueId)) {
            return OptionalLong.empty();
        }
        // The log offset is exact, but only the time finds a message that has moved to tiered storage.
        return OptionalLong.of(
                start.logOffset() >= ends.logStart()
                        ? ends.endBefore(topic, queueId, start.logOffset())
                        : ends.firstSince(topic, queueId, start.localMillis()));
    }

    @Override
    public ExtensionPoint<StartPeers> peers() {
        return peers;
    }

    @Override
    public ExtensionPoint<KeptTopics> keptTopics() {
        return keptTopics;
    }
}
