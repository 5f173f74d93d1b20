package io.pharos.broker.consume.retry;

import static java.util.Objects.requireNonNullElse;

import io.pharos.base.Clock;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopListener;
import io.pharos.broker.consume.pop.PopService;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.schedule.ScheduledWork;
import io.pharos.broker.core.schedule.WorkLoop;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.send.producer.Retrying;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.RetryOrigin;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a group's due retries to where its consumers read now.
 *
 * <p>Every retry is first stored in {@code %RETRY%GROUP}, which push consumers pull. A pop names one topic, so it reads {@code
 * %RETRY%GROUP+TOPIC} instead. Nothing predicts how a group will consume. Its requests move the retries:
 *
 * <ul>
 *   <li>A pop moves those of {@code %RETRY%GROUP} to the pop retry topics, unless an online member subscribes to it.
 *   <li>A pull of {@code %RETRY%GROUP} moves those of the members' topics back, unless the group also pops them now.
 * </ul>
 *
 * <p>A move appends copies. Once they are confirmed, it resets the group past the originals. A crash in between repeats retries,
 * and loses none. Thread-safe.
 */
public final class RetryMover implements PopListener, MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(RetryMover.class);
    private static final String JOB = "moves of retries";
    private static final int MAX_MESSAGES = 256;
    private static final int MAX_BYTES = 1 << 20;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Sources sources;
    private final MessageStore store;
    private final Offsets offsets;
    private final WorkLoop.Handle handle;
    private final BackgroundJob job = new BackgroundJob(JOB);

    /** The groups whose retries may have to move, each with its latest request. */
    private final Map<String, Demand> demands = new ConcurrentHashMap<>();

    private final Map<String, Move> moves = new ConcurrentHashMap<>();

    /** The monotonic time until which a group's failed move is not repeated. */
    private final Map<String, Long> pausedUntil = new ConcurrentHashMap<>();

    private volatile boolean isMaster;

    /**
     * What the mover uses.
     *
     * @param isClosedLane whether a group's retries move to its base group instead
     * @param popsRetries whether a group's members are not assigned the retry topic to which they subscribe
     */
    public record Sources(
            MessageStore store,
            StateWriter log,
            Topics topics,
            Offsets offsets,
            Clients clients,
            PopService pops,
            OwedMessages owed,
            Predicate<String> isClosedLane,
            Predicate<String> popsRetries,
            Retrying retrying,
            Clock clock,
            LogLimiter logLimiter) {}

    /** A consumer's request. A pull has no topic and no host. */
    private record Demand(String poppedTopic, String host) {
        static final Demand PULL = new Demand("", "");
    }

    /** The copies of a queue's messages from one offset to before another. */
    private record Move(QueueName source, long from, long to, CompletableFuture<?> confirmed) {}

    public RetryMover(Sources sources, WorkLoop loop) {
        this.sources = sources;
        store = sources.store;
        offsets = sources.offsets;
        handle = loop.add(JOB, this::step);
    }

    @Override
    public void start() {
        isMaster = true;
    }

    @Override
    public void stop() {
        isMaster = false;
        demands.clear();
        moves.clear();
        job.succeeded();
    }

    /** Fails while the move of a group does. */
    public BackgroundJob job() {
        return job;
    }

    @Override
    public void popping(String group, String topic, String host) {
        String retries = Names.RETRY + group;
        int queues = store.queueIdLimit(retries);
        if (queues > 0
                && !topic.startsWith(Names.RETRY)
                && IntStream.range(0, queues).anyMatch(id -> mayHaveUnread(group, new QueueName(retries, id)))) {
            demand(group, new Demand(topic, host));
        }
    }

    /** A group's plain retry topic is being read. Never blocks. */
    public void pulling(String group) {
        if (sources.clients.group(group) != null && !demands.containsKey(group)) {
            demand(group, Demand.PULL);
        }
    }

    private void demand(String group, Demand demand) {
        if (isMaster && demands.put(group, demand) == null) {
            handle.wakeAt(0);
        }
    }

    /** The topics of the form {@code %RETRY%GROUP+TOPIC} that have retries for their group, in order. */
    public List<String> pendingPopRetryTopics() {
        return sources.topics.all().keySet().stream()
                .filter(name -> name.startsWith(Names.RETRY) && name.contains("+"))
                .filter(name ->
                        mayHaveUnread(name.substring(Names.RETRY.length(), name.indexOf('+')), new QueueName(name, 0)))
                .sorted()
                .toList();
    }

    private boolean mayHaveUnread(String group, QueueName queue) {
        try {
            return store.isUnopened(queue.topic(), queue.queueId())
                    || firstUnread(group, queue) < store.maxOffset(queue.topic(), queue.queueId());
        } catch (IOException | UncheckedIOException unreadable) {
            // The move fails too, and reports it.
            return true;
        }
    }

    private long firstUnread(String group, QueueName queue) throws IOException {
        return sources.owed.offsetOf(new GroupQueue(group, queue.topic(), queue.queueId()));
    }

    private long step(long nowMillis) {
        long nowNanos = sources.clock.monotonicNanos();
        pausedUntil.values().removeIf(until -> until - nowNanos <= 0);
        for (String group : List.copyOf(demands.keySet())) {
            Demand demand = pausedUntil.containsKey(group) ? null : demands.remove(group);
            if (demand != null && advance(group, demand, nowNanos)) {
                demands.putIfAbsent(group, demand);
            }
        }
        if (pausedUntil.isEmpty()) {
            job.succeeded();
        }
        if (demands.isEmpty()) {
            return ScheduledWork.IDLE;
        }
        return pausedUntil.keySet().containsAll(demands.keySet()) ? nowMillis + PAUSE.toMillis() : nowMillis;
    }

    /** Ends a group's last move and begins its next. Returns whether there is more to do. */
    private boolean advance(String group, Demand demand, long nowNanos) {
        try {
            Move last = moves.get(group);
            if (last != null && !last.confirmed.isDone()) {
                return true;
            }
            if (last != null) {
                end(group, last);
            }
            Move next = sources.isClosedLane.test(group) ? null : begin(group, demand);
            if (next != null) {
                moves.put(group, next);
            }
            return next != null;
        } catch (IOException | RuntimeException failure) {
            pausedUntil.put(group, nowNanos + PAUSE.toNanos());
            if (!RemoteWaits.isPending(failure)) {
                job.failed(failure);
                if (sources.logLimiter.allows()) {
                    LOG.warn(
                            "retries not moved, will retry group=[{}] reason=[{}]",
                            Quoted.bounded(group),
                            failure.getMessage());
                }
            }
            return true;
        }
    }

    private void end(String group, Move move) throws IOException {
        if (move.confirmed.isCompletedExceptionally()) {
            moves.remove(group);
            move.confirmed.join();
        }
        // An operator may have moved the group back, or deleted it with its retry topics.
        long now = firstUnread(group, move.source);
        if (now >= move.from
                && now < move.to
                && move.to <= store.maxOffset(move.source.topic(), move.source.queueId())) {
            offsets.reset(group, move.source.topic(), move.source.queueId(), move.to);
        }
        moves.remove(group);
    }

    /** Null if nothing has to move. */
    private @Nullable Move begin(String group, Demand demand) throws IOException {
        String plain = Names.RETRY + group;
        ConsumerGroup online = sources.clients.group(group);
        List<Member> pullers = online == null || sources.popsRetries.test(group)
                ? List.of()
                : online.members().stream()
                        .filter(member -> member.subscriptions().containsKey(plain))
                        .toList();
        if (pullers.isEmpty()) {
            return demand.equals(Demand.PULL) ? null : toPops(group, plain, demand);
        }
        for (String topic : pullers.stream()
                .flatMap(member -> member.subscriptions().keySet().stream())
                .collect(Collectors.toSet())) {
            for (String retries : sources.owed.retryTopics().ofPops(group, topic)) {
                boolean isPopped = sources.pops.hasPops(group, topic) || sources.pops.holdsMessages(group, retries);
                Move move = isPopped || sources.topics.find(plain) == null
                        ? null
                        : copy(group, new QueueName(retries, 0), record -> copyOf(record, plain, topic));
                if (move != null) {
                    return move;
                }
            }
        }
        return null;
    }

    private @Nullable Move toPops(String group, String plain, Demand demand) throws IOException {
        for (int queueId = 0; queueId < store.queueIdLimit(plain); queueId++) {
            Move move = copy(group, new QueueName(plain, queueId), record -> {
                String origin =
                        requireNonNullElse(RetryOrigin.of(store, plain, record.properties()), demand.poppedTopic);
                String name = PopReceipt.storedTopic(group, origin, 2);
                // No pop could ever get a retry whose topic does not fit into a name.
                boolean isValid = Names.topicProblem(origin) == null
                        && Names.topicProblem(Names.RETRY + group + "_" + origin) == null;
                String target = sources.retrying
                        .findOrCreate(isValid ? name : Names.DEAD_LETTERS + group, 1, demand.host)
                        .name();
                if (isValid && offsets.find(group, target, 0).isEmpty()) {
                    // The offset makes it part of the group's lag.
                    offsets.commit(group, target, 0, 0);
                }
                return copyOf(record, target, origin);
            });
            if (move != null) {
                return move;
            }
        }
        return null;
    }

    /** Copies a batch of a queue's unread messages; null if it has none. */
    private @Nullable Move copy(String group, QueueName source, Function<MessageRecord, Message> copier)
            throws IOException {
        long from = firstUnread(group, source);
        if (from >= store.maxOffset(source.topic(), source.queueId())) {
            return null;
        }
        Found found = store.read(source.topic(), source.queueId(), from, MAX_MESSAGES, MAX_BYTES, TagFilter.ALL);
        try {
            List<Message> copies = found.buffers().stream()
                    .flatMap(buffer -> Records.of(buffer).stream())
                    .filter(record -> sources.owed.isUnfinished(group, record))
                    .map(copier)
                    .toList();
            CompletableFuture<?>[] appended =
                    copies.stream().map(sources.log::appendCopy).toArray(CompletableFuture<?>[]::new);
            return found.next() > from ? new Move(source, from, found.next(), CompletableFuture.allOf(appended)) : null;
        } finally {
            found.release();
        }
    }

    /** Apache RocketMQ's pop retries do not name their topic, which a push consumer needs. */
    private static Message copyOf(MessageRecord record, String target, String origin) {
        Map<String, String> properties = Parking.properties(record);
        if (properties.putIfAbsent(MessageProperties.RETRY_TOPIC, origin) == null
                && MessageProperties.format(properties).getBytes(StandardCharsets.UTF_8).length
                        > MessageProperties.MAX_BYTES) {
            properties.remove(MessageProperties.RETRY_TOPIC);
        }
        return Parking.copy(record.toMessage(), target, 0, record.sysFlag(), Origin.SEND_BACK.mark(0), properties);
    }
}
