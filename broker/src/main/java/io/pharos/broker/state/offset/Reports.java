package io.pharos.broker.state.offset;

import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.protocol.broker.BrokerConsumeStats;
import io.pharos.protocol.broker.ConsumeStats;
import io.pharos.protocol.broker.ConsumeTimeSpans;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.TopicStats;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds the admin reports on queues and consumer progress. Thread-safe; may read from disk. If the store cannot be
 * read, each method throws {@link java.io.UncheckedIOException}.
 */
public final class Reports {
    private final Offsets offsets;
    private final QueueLookup queues;
    private final Directory directory;
    private final Rates rates;
    private final BrokerIdentity identity;
    private final Clock clock;
    private final OffsetLag lag;

    /**
     * Creates the reports.
     *
     * @param clock used to compute the delay of groups
     */
    public Reports(
            Offsets offsets,
            QueueLookup queues,
            Directory directory,
            Rates rates,
            BrokerIdentity identity,
            Clock clock,
            LagFacts facts) {
        lag = new OffsetLag(offsets, queues, directory, facts);
        this.offsets = offsets;
        this.queues = queues;
        this.directory = directory;
        this.rates = rates;
        this.identity = identity;
        this.clock = clock;
    }

    /** The computation of lag. */
    public GroupLag lag() {
        return lag;
    }

    /** Returns the offset range of each read or write queue of a topic. */
    public TopicStats ends(TopicConfig topic) {
        SortedMap<MessageQueue, TopicStats.Ends> ends = new TreeMap<>();
        for (int queueId = 0; queueId < Math.max(topic.readQueues(), topic.writeQueues()); queueId++) {
            long max = queues.maxOffset(topic.name(), queueId);
            long last = max > 0 ? queues.storeTime(topic.name(), queueId, max - 1) : 0;
            ends.put(
                    queue(topic.name(), queueId),
                    new TopicStats.Ends(queues.minOffset(topic.name(), queueId), max, last));
        }
        return new TopicStats(ends, rates.putTps(topic.name()));
    }

    /**
     * Returns a group's progress in topics. Unknown topics are omitted.
     *
     * @param topics exactly the topics to report, whether subscribed or not; empty to use {@code topic}
     * @param topic a single topic, or null for all in which the group has offsets or retries. A topic is omitted if members are
     *     online and none of them subscribes to it
     */
    public ConsumeStats progress(String group, Collection<String> topics, @Nullable String topic) {
        Set<String> chosen = new HashSet<>(topics);
        if (chosen.isEmpty()) {
            chosen.addAll(topic == null ? topicsOf(group) : Set.of(topic));
            chosen.removeIf(name -> lag.hasLeft(group, name));
        }
        SortedMap<MessageQueue, ConsumeStats.Progress> all = new TreeMap<>();
        double tps = 0;
        for (String name : chosen) {
            TopicConfig config = directory.topic(name);
            if (config != null) {
                all.putAll(progress(group, config, config.readQueues()));
                tps += rates.getTps(group, name);
            }
        }
        return new ConsumeStats(all, tps);
    }

    /**
     * Returns the progress of all configured groups.
     *
     * @param orderOnly whether to include only ordered topics
     */
    public BrokerConsumeStats progressOfAll(boolean orderOnly) {
        SortedMap<String, List<ConsumeStats>> groups = new TreeMap<>();
        for (String group : directory.groups()) {
            List<ConsumeStats> topics = new ArrayList<>();
            for (String topic : topicsOf(group)) {
                TopicConfig config = directory.topic(topic);
                if (config != null && (config.order() || !orderOnly) && !lag.hasLeft(group, topic)) {
                    topics.add(new ConsumeStats(
                            progress(group, config, config.writeQueues()), rates.getTps(group, topic)));
                }
            }
            groups.put(group, topics);
        }
        return new BrokerConsumeStats(
                groups,
                identity.address(),
                groups.values().stream()
                        .flatMap(List::stream)
                        .mapToLong(ConsumeStats::lag)
                        .sum(),
                groups.values().stream()
                        .flatMap(List::stream)
                        .mapToLong(ConsumeStats::inFlight)
                        .sum());
    }

    /** Returns the time range of the messages in each queue of a topic, and a group's delay there. */
    public ConsumeTimeSpans timeSpans(TopicConfig topic, String group) {
        List<ConsumeTimeSpans.Span> spans = new ArrayList<>();
        for (int queueId = 0; queueId < topic.writeQueues(); queueId++) {
            spans.add(span(topic.name(), group, queueId));
        }
        return new ConsumeTimeSpans(spans);
    }

    /**
     * Returns the lowest consumer offset in each queue of a topic. An offset before the oldest message is ignored,
     * because its group is assumed not to be consuming.
     *
     * @param excludedGroups the groups to ignore
     */
    public SortedMap<Integer, Long> lowest(String topic, Set<String> excludedGroups) {
        SortedMap<Integer, Long> lowest = new TreeMap<>();
        for (String group : offsets.groupsOf(topic)) {
            if (!excludedGroups.contains(group)) {
                offsets.of(group, topic).forEach((queueId, offset) -> {
                    if (offset >= queues.minOffset(topic, queueId)) {
                        lowest.merge(queueId, offset, Math::min);
                    }
                });
            }
        }
        return lowest;
    }

    private ConsumeTimeSpans.Span span(String topic, String group, int queueId) {
        long max = queues.maxOffset(topic, queueId);
        long first = queues.earliestTime(topic, queueId);
        long last = queues.storeTime(topic, queueId, max - 1);
        long offset = offsets.find(group, topic, queueId).orElse(0);
        long consumed = offset > 0 ? queues.storeTime(topic, queueId, offset - 1) : first;
        // Deleted messages do not count toward the delay.
        long next = Math.max(offset, queues.minOffset(topic, queueId));
        long since = next < max ? queues.storeTime(topic, queueId, next) : -1;
        long delay = since < 0 ? 0 : Math.max(0, clock.wallMillis() - since);
        return new ConsumeTimeSpans.Span(queue(topic, queueId), first, last, consumed, delay);
    }

    private Set<String> topicsOf(String group) {
        Set<String> topics = new TreeSet<>(offsets.topicsOf(group));
        topics.addAll(lag.retryTopicsOf(group));
        return topics;
    }

    /** As in Apache RocketMQ, an empty queue is listed only if its id is below a count. */
    private SortedMap<MessageQueue, ConsumeStats.Progress> progress(String group, TopicConfig topic, int count) {
        SortedMap<MessageQueue, ConsumeStats.Progress> all = new TreeMap<>();
        for (GetGroupLag.Queue at : lag.of(group, topic.name())) {
            if (at.queueId() < count || (at.state() != GetGroupLag.State.REMOVED && at.unconsumed() > 0)) {
                long last = at.offset() > 0 ? queues.storeTime(at.topic(), at.queueId(), at.offset() - 1) : 0;
                // Tools subtract the offsets, so the consumer offset includes all that is no longer owed.
                long consumed = at.max() - at.unconsumed();
                all.put(
                        queue(at.topic(), at.queueId()),
                        new ConsumeStats.Progress(at.max(), consumed, consumed + at.inFlight(), Math.max(0, last)));
            }
        }
        return all;
    }

    private MessageQueue queue(String topic, int queueId) {
        return new MessageQueue(topic, identity.name(), queueId);
    }
}
