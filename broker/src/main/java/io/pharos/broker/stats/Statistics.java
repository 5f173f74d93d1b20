package io.pharos.broker.stats;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.broker.offset.Rates;
import io.pharos.broker.pull.PullObserver;
import io.pharos.broker.send.SendObserver;
import io.pharos.broker.stats.internal.IncomingMessages;
import io.pharos.protocol.broker.BrokerStats;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts what comes in and what is given out, by topic and group. Thread-safe; counting waits for nothing.
 *
 * <p>Names, keys and windows are the original's (source: {@code BrokerStatsManager}, {@code StatsItem}): what was counted
 * shows when it was sampled, which is every 10 seconds for the last minute, every 10 minutes for the last hour, and every
 * hour for the last day. Times are measured by the monotonic clock, so that a clock that is set does not spoil rates.
 */
public final class Statistics implements SendObserver, PullObserver, Rates {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Names names;
    private final Clock clock;
    private final long mostGroups;
    private volatile MemoryAccount memory = MemoryAccount.unlimited();
    private final Map<String, Traffic> topics = new ConcurrentHashMap<>();
    private final Map<TopicGroup, Traffic> groups = new ConcurrentHashMap<>();
    private final Map<TopicGroup, Meter> sentBack = new ConcurrentHashMap<>();
    private final Map<TopicGroup, LongAdder> dead = new ConcurrentHashMap<>();
    private final IncomingMessages incoming = new IncomingMessages();
    private final Meter brokerPut = new Meter();
    private final Meter brokerGet = new Meter();
    private final Throughput throughput = new Throughput(ZoneId.systemDefault());
    private final SendTimes sendTimes = new SendTimes();

    /**
     * Creates the counters.
     *
     * @param mostGroups groups in topics that have counters of their own; the others count for the broker only
     */
    public Statistics(Names names, Clock clock, long mostGroups) {
        this.names = names;
        this.clock = clock;
        this.mostGroups = mostGroups;
    }

    /**
     * What names mean.
     *
     * @param cluster the key of what is counted for the whole broker
     * @param isGroup whether there is a group: others, whose names clients may make up, have no counters of their own
     * @param isSystemTopic whether a topic does not count for what went through in a day
     */
    public record Names(String cluster, Predicate<String> isGroup, Predicate<String> isSystemTopic) {}

    private record TopicGroup(String topic, String group) {
        static @Nullable TopicGroup of(String key) {
            int at = key.indexOf('@');
            return at < 0 ? null : new TopicGroup(key.substring(0, at), key.substring(at + 1));
        }
    }

    /** Messages and their bytes. */
    private record Traffic(Meter messages, Meter bytes) {
        Traffic() {
            this(new Meter(), new Meter());
        }

        void add(int count, int size) {
            messages.add(count);
            bytes.add(size);
        }
    }

    /**
     * Begins to sample.
     *
     * @return ends it
     */
    public Scheduler.Cancellation start(Scheduler scheduler) {
        List<Scheduler.Cancellation> tasks = List.of(
                sampling(scheduler, Meter.SHORT, Meter::sampleMinute),
                scheduler.every(Meter.SHORT, () -> throughput.sample(clock.monotonicNanos(), clock.wallMillis())),
                scheduler.every(MINUTE, sendTimes::turn),
                sampling(scheduler, Meter.MIDDLE, Meter::sampleHour),
                sampling(scheduler, Meter.LONG, Meter::sampleDay));
        return () -> tasks.forEach(Scheduler.Cancellation::cancel);
    }

    private Scheduler.Cancellation sampling(Scheduler scheduler, Duration period, BiConsumer<Meter, Long> sampling) {
        return scheduler.every(period, () -> {
            long now = clock.monotonicNanos();
            forEach(meter -> sampling.accept(meter, now));
        });
    }

    private void forEach(Consumer<Meter> action) {
        topics.values().forEach(traffic -> both(traffic, action));
        groups.values().forEach(traffic -> both(traffic, action));
        sentBack.values().forEach(action);
        action.accept(brokerPut);
        action.accept(brokerGet);
    }

    private static void both(Traffic traffic, Consumer<Meter> action) {
        action.accept(traffic.messages);
        action.accept(traffic.bytes);
    }

    @Override
    public void stored(String topic, int queueId, int messages, int bytes) {
        topics.computeIfAbsent(topic, name -> new Traffic()).add(messages, bytes);
        brokerPut.addOnly(messages);
        throughput.stored(messages, bytes, names.isSystemTopic.test(topic));
    }

    @Override
    public void appended(String topic, String properties, int messages, int recordBytes) {
        incoming.add(topic, properties, messages, recordBytes);
    }

    /** Stored messages by topic and type. */
    public IncomingMessages incoming() {
        return incoming;
    }

    @Override
    public void given(String group, String topic, int queueId, int messages, int bytes) {
        Traffic traffic =
                names.isGroup.test(group) ? counters(groups, new TopicGroup(topic, group), Traffic::new) : null;
        if (traffic != null) {
            traffic.add(messages, bytes);
        }
        brokerGet.addOnly(messages);
        throughput.given(messages, names.isSystemTopic.test(topic));
    }

    private <V> @Nullable V counters(Map<TopicGroup, V> all, TopicGroup key, Supplier<V> made) {
        V known = all.get(key);
        return known != null || all.size() >= mostGroups || !memory.hasRoomFor(1)
                ? known
                : all.computeIfAbsent(key, fresh -> made.get());
    }

    @Override
    public void looked(boolean found, long nanos) {
        throughput.looked(found, nanos);
    }

    /** What goes through the whole broker. */
    public Throughput throughput() {
        return throughput;
    }

    /** How long producers wait; has to be told of answers. */
    public SendTimes sendTimes() {
        return sendTimes;
    }

    @Override
    public void sentBack(String group, String topic, boolean isDead) {
        if (!names.isGroup.test(group)) {
            return;
        }
        Meter meter = counters(sentBack, new TopicGroup(topic, group), Meter::new);
        if (meter != null) {
            meter.add(1);
        }
        if (isDead) {
            // Beyond the limit on counters, dead letters still count for their group.
            dead.computeIfAbsent(new TopicGroup(meter == null ? "" : topic, group), name -> new LongAdder())
                    .increment();
        }
    }

    /** Takes what was counted of a topic, or of a group in a topic, since the start. */
    @FunctionalInterface
    public interface Totals {

        /**
         * Takes it.
         *
         * @param group null for what came into the topic
         */
        void of(String topic, @Nullable String group, long messages, long bytes);
    }

    /** Gives what came in, by topic. */
    public void eachTopic(Totals totals) {
        topics.forEach((topic, traffic) -> totals.of(topic, null, traffic.messages.sum(), traffic.bytes.sum()));
    }

    /** Gives what was given out, by topic and group. */
    public void eachGroup(Totals totals) {
        groups.forEach((key, traffic) -> totals.of(key.topic, key.group, traffic.messages.sum(), traffic.bytes.sum()));
    }

    /** Messages of a group that became dead letters since the start. */
    public void eachDead(BiConsumer<String, Long> totals) {
        Map<String, Long> byGroup = new HashMap<>();
        dead.forEach((key, count) -> byGroup.merge(key.group, count.sum(), Long::sum));
        byGroup.forEach(totals);
    }

    /** Dead letters by original topic and group. Their bytes are not counted. */
    public void eachDeadByTopic(Totals totals) {
        dead.forEach((key, count) -> totals.of(key.topic, key.group, count.sum(), 0));
    }

    @Override
    public double putTps(String topic) {
        Traffic traffic = topics.get(topic);
        return traffic == null ? 0 : traffic.messages.tps();
    }

    @Override
    public double getTps(String group, String topic) {
        Traffic traffic = groups.get(new TopicGroup(topic, group));
        return traffic == null ? 0 : traffic.messages.tps();
    }

    /** Forgets a topic that was deleted. */
    public void forgetTopic(String topic) {
        topics.remove(topic);
        incoming.remove(topic);
        dead.keySet().removeIf(key -> key.topic.equals(topic));
        groups.keySet().removeIf(key -> key.topic.equals(topic));
        sentBack.keySet().removeIf(key -> key.topic.equals(topic));
    }

    /** Forgets a group that was deleted. */
    public void forgetGroup(String group) {
        groups.keySet().removeIf(key -> key.group.equals(group));
        sentBack.keySet().removeIf(key -> key.group.equals(group));
        dead.keySet().removeIf(key -> key.group.equals(group));
    }

    /**
     * What was counted.
     *
     * @param name as the original's {@code TOPIC_PUT_NUMS}
     * @param key a topic, {@code topic@group} or the cluster, by the name
     * @return null when nothing ever was
     */
    public @Nullable BrokerStats find(String name, String key) {
        Meter meter = meter(name, key);
        return meter == null ? null : meter.read();
    }

    private @Nullable Meter meter(String name, String key) {
        return switch (name) {
            case "TOPIC_PUT_NUMS" -> messages(topics.get(key));
            case "TOPIC_PUT_SIZE" -> bytes(topics.get(key));
            case "GROUP_GET_NUMS" -> messages(group(groups, key));
            case "GROUP_GET_SIZE" -> bytes(group(groups, key));
            case "SNDBCK_PUT_NUMS" -> group(sentBack, key);
            case "BROKER_PUT_NUMS" -> key.equals(names.cluster) ? brokerPut : null;
            case "BROKER_GET_NUMS" -> key.equals(names.cluster) ? brokerGet : null;
            default -> null;
        };
    }

    private static <V> @Nullable V group(Map<TopicGroup, V> map, String key) {
        TopicGroup group = TopicGroup.of(key);
        return group == null ? null : map.get(group);
    }

    private static @Nullable Meter messages(@Nullable Traffic traffic) {
        return traffic == null ? null : traffic.messages;
    }

    private static @Nullable Meter bytes(@Nullable Traffic traffic) {
        return traffic == null ? null : traffic.bytes;
    }

    /** Makes it part of a broker's memory budget. Not part of the public API. */
    public void limitBy(MemoryAccount account) {
        memory = account.countBy(() -> (long) groups.size() + sentBack.size());
    }
}
