package io.pharos.broker.client.stats;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.state.offset.Rates;
import io.pharos.protocol.broker.BrokerStats;
import java.time.Duration;
import java.time.ZoneId;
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
 * Counts stored and delivered messages by topic and group. Thread-safe; counting never blocks.
 *
 * <p>Names, keys and windows are those of Apache RocketMQ's {@code BrokerStatsManager} and {@code StatsItem}. Counts
 * become visible when they are sampled: every 10 seconds for the last minute, every 10 minutes for the last hour, and
 * every hour for the last day. Times come from the monotonic clock, so that clock changes do not distort rates.
 */
public final class Statistics implements SendObserver, PullObserver, Rates {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Names names;
    private final Clock clock;

    private final MemoryAccount memory;
    private final Shares deliveryShares;
    private final Shares retryShares;
    private final Map<String, Traffic> topics = new ConcurrentHashMap<>();
    private final Map<TopicGroup, Traffic> groups = new ConcurrentHashMap<>();
    private final Map<TopicGroup, Meter> sentBack = new ConcurrentHashMap<>();
    private final Map<TopicGroup, LongAdder> dead = new ConcurrentHashMap<>();
    private final StoredMessageCounts incoming = new StoredMessageCounts();
    private final FailureCounts failures = new FailureCounts();
    private final Meter brokerPut = new Meter();
    private final Meter brokerGet = new Meter();
    private final Throughput throughput = new Throughput(ZoneId.systemDefault());
    private final SendTimes sendTimes = new SendTimes();

    /**
     * Creates the counters.
     *
     * @param maxGroups the maximum number of pairs of group and topic with their own counters; further pairs count only
     *     for the broker, unless their group has few
     */
    public Statistics(Names names, Clock clock, long maxGroups, MemoryAccount account) {
        memory = account.countBy(() -> (long) groups.size() + sentBack.size());
        this.names = names;
        this.clock = clock;
        deliveryShares = shares("statistics", "statistics of deliveries", groups, maxGroups);
        retryShares = shares("retry_statistics", "statistics of retries", sentBack, maxGroups);
    }

    private Shares shares(String name, String entries, Map<TopicGroup, ?> table, long capacity) {
        OwnerCounts byGroup = new OwnerCounts();
        return new Shares(
                memory.report(new TableLimit(
                        new TableLimit.Description(
                                name,
                                entries + " by group and topic",
                                "delete unused groups and topics, or raise PHAROS_HEAP"),
                        () -> capacity,
                        table::size,
                        "group",
                        byGroup)),
                byGroup);
    }

    /**
     * Classifies the names that are counted.
     *
     * @param cluster the key of the broker-wide counters
     * @param isGroup whether a group exists; other names, which clients can invent, get no counters
     * @param isSystemTopic whether a topic is excluded from the daily totals
     */
    public record Names(String cluster, Predicate<String> isGroup, Predicate<String> isSystemTopic) {}

    private record TopicGroup(String topic, String group) {
        static @Nullable TopicGroup of(String key) {
            int at = key.indexOf('@');
            return at < 0 ? null : new TopicGroup(key.substring(0, at), key.substring(at + 1));
        }
    }

    private record Shares(TableLimit limit, OwnerCounts byGroup) {
        void forget(Map<TopicGroup, ?> table, Predicate<TopicGroup> which) {
            for (TopicGroup key : table.keySet().stream().filter(which).toList()) {
                if (table.remove(key) != null) {
                    byGroup.add(key.group, -1);
                }
            }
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
     * Starts sampling.
     *
     * @return stops the sampling
     */
    public Scheduler.Cancellation start(Scheduler scheduler) {
        List<Scheduler.Cancellation> tasks = List.of(
                sampling(scheduler, Meter.SHORT, Meter::sampleMinute),
                scheduler.every(Meter.SHORT, () -> throughput.sample(clock.monotonicNanos(), clock.wallMillis())),
                scheduler.every(MINUTE, sendTimes::rotate),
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
    public StoredMessageCounts incoming() {
        return incoming;
    }

    @Override
    public void given(String group, String topic, int queueId, int messages, int bytes) {
        Traffic traffic = names.isGroup.test(group)
                ? counters(groups, deliveryShares, new TopicGroup(topic, group), Traffic::new)
                : null;
        if (traffic != null) {
            traffic.add(messages, bytes);
        }
        brokerGet.addOnly(messages);
        throughput.given(messages, names.isSystemTopic.test(topic));
    }

    private <V> @Nullable V counters(Map<TopicGroup, V> all, Shares shares, TopicGroup key, Supplier<V> factory) {
        V known = all.get(key);
        return known != null || !shares.limit.hasRoomFor(key.group, 1) || !memory.hasRoomFor(1)
                ? known
                : all.computeIfAbsent(key, fresh -> {
                    shares.byGroup.add(key.group, 1);
                    return factory.get();
                });
    }

    @Override
    public void looked(boolean found, long nanos) {
        throughput.looked(found, nanos);
    }

    /** The failed deliveries of each group. */
    public FailureCounts failures() {
        return failures;
    }

    /** The broker-wide throughput. */
    public Throughput throughput() {
        return throughput;
    }

    /** The send latencies. The caller must register this as an observer of responses. */
    public SendTimes sendTimes() {
        return sendTimes;
    }

    @Override
    public void sentBack(String group, String topic, boolean isDead) {
        if (!names.isGroup.test(group)) {
            return;
        }
        failures.add(group, 1);
        Meter meter = counters(sentBack, retryShares, new TopicGroup(topic, group), Meter::new);
        if (meter != null) {
            meter.add(1);
            failures.ofTopic(topic).count().increment();
        }
        if (isDead) {
            // Beyond the limit on counters, dead letters still count for their group.
            dead.computeIfAbsent(new TopicGroup(meter == null ? "" : topic, group), name -> new LongAdder())
                    .increment();
        }
    }

    /** Receives the totals since startup of a topic, or of a group in a topic. */
    @FunctionalInterface
    public interface Totals {

        /**
         * Receives one total.
         *
         * @param group null for the messages stored in the topic
         */
        void of(String topic, @Nullable String group, long messages, long bytes);
    }

    /** Visits the totals of delivered messages, by topic and group. */
    public void eachGroup(Totals totals) {
        groups.forEach((key, traffic) -> totals.of(key.topic, key.group, traffic.messages.sum(), traffic.bytes.sum()));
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
        failures.forgetTopic(topic);
        dead.keySet().removeIf(key -> key.topic.equals(topic));
        deliveryShares.forget(groups, key -> key.topic.equals(topic));
        retryShares.forget(sentBack, key -> key.topic.equals(topic));
    }

    /** Forgets a group that was deleted. */
    public void forgetGroup(String group) {
        failures.forget(group);
        deliveryShares.forget(groups, key -> key.group.equals(group));
        retryShares.forget(sentBack, key -> key.group.equals(group));
        dead.keySet().removeIf(key -> key.group.equals(group));
    }

    /**
     * Returns one statistic.
     *
     * @param name a name of Apache RocketMQ, such as {@code TOPIC_PUT_NUMS}
     * @param key a topic, {@code topic@group} or the cluster, depending on the name
     * @return null if nothing was ever counted for it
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
}
