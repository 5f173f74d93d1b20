package io.pharos.broker.send.timer;

import io.pharos.base.Clock;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.WaitingMessages;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.refusal.RefusalCause;
import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecallHandle;
import io.pharos.store.Appended;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules and recalls timed messages. Thread-safe, and safe to call on an event loop unless a
 * method says otherwise. Refusals are {@link RequestFailed}, thrown or in the result.
 */
public final class Timers implements MasterService {
    private static final int MAX_RECENT_RECALLS = 10_000;

    /** Covers the time in which a drain copies one page of timers. */
    private static final long HANDOVER_MILLIS = 60_000;

    /** Apache RocketMQ's default {@code timerPrecisionMs}. */
    private static final long SLOT_MILLIS = 1_000;

    /** A system topic by name only. Apache RocketMQ's benchmarks send timed messages to it. */
    private static final String BENCHMARK_TOPIC = "BenchmarkTest";

    private final TimerTable table;
    private final Parking parking;
    private final StateWriter state;
    private final Supplier<TimerSettings> settings;
    private final Executor lookups;
    private final Clock clock;

    /**
     * Used to respond to a recall that a client repeats. Holds digests, because a unique key can be long. Guarded by
     * itself.
     */
    private final Set<UUID> recalled = new LinkedHashSet<>();

    /** Until this time, a pending timer may have a copy on another broker. */
    private volatile long handoverEndMillis;

    /**
     * Creates the service.
     *
     * @param lookups reads timer files
     */
    public Timers(
            TimerTable table,
            Parking parking,
            StateWriter state,
            Supplier<TimerSettings> settings,
            Executor lookups,
            Clock clock) {
        this.table = table;
        this.parking = parking;
        this.state = state;
        this.settings = settings;
        this.lookups = lookups;
        this.clock = clock;
    }

    /** The log may have lost the recalls of an earlier mastership. */
    @Override
    public void start() {
        synchronized (recalled) {
            recalled.clear();
        }
    }

    @Override
    public void stop() {
        // A slave refuses recalls.
    }

    /** Checks a message's timer properties, and returns its due time; 0 if it is due now. */
    public long dueMillis(Message message) {
        long now = clock.wallMillis();
        long due = TimedMessages.requestedMillis(message.properties(), now);
        return due <= now ? 0 : checked(message, due, now);
    }

    /** As {@link #dueMillis}, for a message that waits even if it is due now. */
    public long dueMillisOrNow(Message message) {
        long now = clock.wallMillis();
        return checked(message, Math.max(now, TimedMessages.requestedMillis(message.properties(), now)), now);
    }

    private long checked(Message message, long due, long now) {
        TimerSettings limits = settings.get();
        if (!limits.enabled()) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION, "timer messages are forbidden: the broker has timerWheelEnable=false");
        }
        if (due - now > TimeUnit.SECONDS.toMillis(limits.maxDelaySeconds())) {
            throw RefusalCause.DELAY_TOO_LONG.refusal(
                    TimedMessages.ILLEGAL + "it is due in " + (due - now) + " ms, and timerMaxDelaySec is "
                            + limits.maxDelaySeconds() + "; choose an earlier time, or raise that key on the broker");
        }
        if (parking.topics().isSystem(message.topic())
                && !message.topic().equals(BENCHMARK_TOPIC)
                && !SystemTopicNames.isOfClients(message.topic())) {
            throw TimedMessages.illegal(
                    "topic[" + message.topic() + "] is a system topic; send it to a topic of your own");
        }
        return due;
    }

    /** Whether a timed message only asks to cancel another one. */
    public static boolean isCancellation(Message message) {
        return MessageProperties.get(message.properties(), TimerFormat.APACHE_RECALL) != null;
    }

    /** Refuses a transactional message that would cancel or replace a timer. */
    public void checkNotCancellation(Message half) {
        if (MessageProperties.get(half.properties(), TimerNames.PROPERTY) != null) {
            throw TimedMessages.illegal(
                    "a timer with a name cannot be transactional; send it as an ordinary timed message");
        }
        if (isCancellation(half) && dueMillis(half) > 0) {
            throw TimedMessages.illegal(
                    TimerFormat.APACHE_RECALL + " cannot be transactional; send it as an ordinary timed message");
        }
    }

    /**
     * Removes the pending timers that a message names by their unique key and that are due in the same second as it.
     * The message itself is never delivered. Source: Apache RocketMQ's {@code TimerMessageStore}.
     */
    public CompletableFuture<Appended> cancel(Message message, long dueMillis) {
        StoreResponses.checkWritable(parking.store());
        String topic = message.topic();
        String name = String.valueOf(MessageProperties.get(message.properties(), TimerFormat.APACHE_RECALL));
        Predicate<@Nullable MessageRecord> isNamed = record -> {
            String key = record == null ? "" : TimedMessages.property(record, MessageProperties.UNIQUE_KEY);
            return record != null
                    && (name.equals(key) || name.equals(topic + "+" + key))
                    && TimedMessages.property(record, MessageProperties.REAL_TOPIC)
                            .equals(topic);
        };
        return state.applied().thenComposeAsync(done -> cancel(isNamed, dueMillis), lookups);
    }

    private CompletionStage<Appended> cancel(Predicate<@Nullable MessageRecord> isNamed, long dueMillis) {
        long slotStart = (dueMillis - 1) / SLOT_MILLIS * SLOT_MILLIS;
        Map<TimerKey, String> topics = claimAll(isNamed, slotStart + 1, slotStart + SLOT_MILLIS);
        checkNoHandover(topics.keySet());
        return removeClaimed(topics);
    }

    /** Claims the named timers that are due in a range of times, and returns the topics in which they are counted. */
    private Map<TimerKey, String> claimAll(Predicate<@Nullable MessageRecord> isNamed, long fromMillis, long toMillis) {
        Map<TimerKey, String> topics = new LinkedHashMap<>();
        try {
            TimerKey next = new TimerKey(fromMillis, 0);
            for (List<TimerTable.Pending> batch = table.list(next, toMillis);
                    !batch.isEmpty();
                    batch = table.list(next, toMillis)) {
                for (TimerTable.Pending timer : batch) {
                    if (isNamed.test(timer.record()) && table.claim(timer.key(), isNamed) != null) {
                        topics.put(timer.key(), countedTopic(timer.record()));
                    }
                    next = timer.key().next();
                }
            }
        } catch (IOException failure) {
            table.release(topics.keySet());
            throw new UncheckedIOException(failure);
        }
        return topics;
    }

    /** Call it after claiming, because a drain that starts later does not list a claimed timer. */
    private void checkNoHandover(Collection<TimerKey> claimed) {
        if (isHandingOver()) {
            table.release(claimed);
            throw refused("a drain is moving timed messages to other brokers, so the message may have a copy there");
        }
    }

    /** Whether a pending timer may have a copy on another broker. */
    boolean isHandingOver() {
        return clock.wallMillis() < handoverEndMillis;
    }

    /** Stores a message until it is due. */
    public CompletableFuture<Appended> schedule(Message message, long dueMillis, boolean wait) {
        checkNotBacklogged();
        return state.appendUnapplied(TimedMessages.park(message, dueMillis), wait);
    }

    void checkNotBacklogged() {
        if (table.isBacklogged()) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "timer files cannot be written; check the broker's disk, or send to another broker");
        }
    }

    /** Stores a retry durably until it is due. Null if timers are off, are backlogged, or may not be this long. */
    public @Nullable CompletableFuture<Appended> trySchedule(Message retry, Duration delay) {
        TimerSettings limits = settings.get();
        return limits.enabled() && delay.toSeconds() < limits.maxDelaySeconds() && !table.isBacklogged()
                ? schedule(retry, clock.wallMillis() + delay.toMillis(), true)
                : null;
    }

    /** The record to append through the state log for a message whose timer properties were checked earlier. */
    public Message parkIfTimed(Message message) {
        long now = clock.wallMillis();
        long due = TimedMessages.requestedMillis(message.properties(), now);
        return due > now ? TimedMessages.park(message, due) : message;
    }

    /** The handle that recalls a stored message. */
    public String recallHandle(String topic, String uniqueKey, long dueMillis, Appended appended) {
        return new RecallHandle(
                        topic, settings.get().brokerName(), dueMillis + 1, uniqueKey, appended.physicalOffset(0))
                .text();
    }

    /** Cancels a timed message, and returns its unique key. Success means that it will never be delivered. */
    public CompletionStage<String> recall(String topic, String handleText) {
        if (!settings.get().recallEnabled()) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION, "recall failed: the broker has recallMessageEnable=false");
        }
        StoreResponses.checkMaster(parking.store());
        if (parking.topics().find(topic) == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST, "recall failed: topic " + Quoted.bounded(topic) + " does not exist");
        }
        RecallHandle handle;
        try {
            handle = RecallHandle.parse(handleText);
        } catch (IllegalArgumentException malformed) {
            throw refused(String.valueOf(malformed.getMessage()));
        }
        if (!handle.topic().equals(topic)
                || !handle.brokerName().equals(settings.get().brokerName())) {
            throw refused("the handle belongs to another topic or broker");
        }
        return state.applied().handle((done, failure) -> handle).thenComposeAsync(this::recall, lookups);
    }

    private CompletionStage<String> recall(RecallHandle handle) {
        UUID digest = UUID.nameUUIDFromBytes(handle.text().getBytes(StandardCharsets.UTF_8));
        synchronized (recalled) {
            if (recalled.contains(digest)) {
                return CompletableFuture.completedFuture(handle.uniqueKey());
            }
        }
        TimerKey key = handle.timerId() < 0
                ? TimedMessages.apacheKey(handle.timestamp() - 1, handle.topic(), handle.uniqueKey())
                : new TimerKey(handle.timestamp() - 1, handle.timerId());
        Predicate<@Nullable MessageRecord> isNamed = record -> record != null
                && TimedMessages.property(record, MessageProperties.REAL_TOPIC).equals(handle.topic())
                && TimedMessages.property(record, MessageProperties.UNIQUE_KEY).equals(handle.uniqueKey());
        TimerTable.Pending timer = claim(key, isNamed);
        // A timer that 'pharos mirror recover' has sent again has its old time, but another id.
        Map<TimerKey, String> topics = timer == null
                ? claimAll(isNamed, key.dueMillis(), key.dueMillis())
                : Map.of(key, countedTopic(timer.record()));
        if (topics.isEmpty()) {
            throw refused("the handle names no pending message; it was delivered, recalled or moved by a drain, or"
                    + " waits in a lost region for 'pharos mirror recover'");
        }
        checkNoHandover(topics.keySet());
        return removeClaimed(topics).thenApply(appended -> {
            synchronized (recalled) {
                recalled.add(digest);
                if (recalled.size() > MAX_RECENT_RECALLS) {
                    recalled.remove(recalled.iterator().next());
                }
            }
            return handle.uniqueKey();
        });
    }

    private static RequestFailed refused(String reason) {
        return new RequestFailed(ResponseCode.ILLEGAL_OPERATION, "recall failed: " + reason);
    }

    public WaitingMessages waiting() {
        return new WaitingTimers(table, parking);
    }

    /**
     * Visits the pending timers of a topic, in delivery order. Reads from the disk.
     *
     * @param limit timers of all topics to read
     * @return false if it stopped at the limit
     */
    public boolean scan(String topic, int limit, Consumer<MessageRecord> visitor) {
        TimerKey next = TimerKey.FIRST;
        for (int read = 0; read < limit; ) {
            List<ListTimers.Timer> page = table.countByTopic().containsKey(topic) ? list(next) : List.of();
            if (page.isEmpty()) {
                return true;
            }
            page.stream()
                    .map(ListTimers.Timer::record)
                    .filter(record -> TimedMessages.property(record, MessageProperties.REAL_TOPIC)
                            .equals(topic))
                    .forEach(visitor);
            read += page.size();
            next = page.getLast().key().next();
        }
        return false;
    }

    /** One page of deliverable timers. Reads from the disk. */
    List<ListTimers.Timer> list(TimerKey from) {
        try {
            List<ListTimers.Timer> page = new ArrayList<>();
            for (TimerKey next = from; page.isEmpty(); ) {
                List<TimerTable.Pending> batch = table.list(next, Long.MAX_VALUE);
                if (batch.isEmpty()) {
                    break;
                }
                for (TimerTable.Pending timer : batch) {
                    MessageRecord record = timer.record();
                    if (record != null && !countedTopic(record).isEmpty() && !isChanging(timer)) {
                        page.add(new ListTimers.Timer(timer.key(), record));
                    }
                    next = timer.key().next();
                }
            }
            return page;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The change may have been applied since the timer was read. */
    private boolean isChanging(TimerTable.Pending timer) throws IOException {
        TimerName name = timer.name();
        return name != null && (table.changes().isChanging(name) || !table.contains(timer.key()));
    }

    /**
     * Removes those of the timers that are pending, and returns their number. Reads from the disk. Suspends recalls,
     * because a drain calls this before it copies each page.
     */
    CompletionStage<Integer> remove(List<TimerKey> keys) {
        StoreResponses.checkMaster(parking.store());
        handoverEndMillis = clock.wallMillis() + HANDOVER_MILLIS;
        Map<TimerKey, String> topics = new LinkedHashMap<>();
        try {
            for (TimerKey key : keys) {
                TimerTable.Pending timer = claim(key, record -> true);
                if (timer != null) {
                    topics.put(key, countedTopic(timer.record()));
                }
            }
        } catch (UncheckedIOException failure) {
            table.release(topics.keySet());
            throw failure;
        }
        return topics.isEmpty()
                ? CompletableFuture.completedFuture(0)
                : removeClaimed(topics).thenApply(appended -> topics.size());
    }

    private TimerTable.@Nullable Pending claim(TimerKey key, Predicate<@Nullable MessageRecord> check) {
        try {
            return table.claim(key, check);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private CompletionStage<Appended> removeClaimed(Map<TimerKey, String> topics) {
        try {
            return state.commit(table, TimerRecords.removal(topics)).handle(StoreResponses::outcome);
        } catch (StoreRefused refused) {
            table.release(topics.keySet());
            throw StoreResponses.of(refused);
        }
    }

    /** Empty if the record is corrupt or its topic was deleted. */
    String countedTopic(@Nullable MessageRecord record) {
        String topic = record == null ? "" : TimedMessages.property(record, MessageProperties.REAL_TOPIC);
        return record == null || parking.isDeleted(topic, record) || table.isOrphan(record) ? "" : topic;
    }
}
