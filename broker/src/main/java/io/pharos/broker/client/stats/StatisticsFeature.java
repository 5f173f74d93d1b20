package io.pharos.broker.client.stats;

import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;

/** Counts the messages of topics and groups. */
public final class StatisticsFeature implements Feature {
    /** The counters of groups in topics may take up a seventh of the heap. */
    private static final int HEAP_PER_COUNTED_GROUP = 8_192;

    private final Topics topics;
    private final Scheduler timer;
    private final Statistics statistics;

    public StatisticsFeature(FeatureContext context, Topics topics, Groups groups) {
        timer = context.timer();
        this.topics = topics;
        statistics = new Statistics(
                new Statistics.Names(
                        context.config().get().get(BrokerKeys.BROKER_CLUSTER_NAME), groups::contains, topics::isSystem),
                context.clock(),
                context.memory().heapBytes() / HEAP_PER_COUNTED_GROUP,
                context.memory().open("statistics", MemoryBudget.Kind.TRANSIENT, HEAP_PER_COUNTED_GROUP / 7));
    }

    @Override
    public void contribute(Contributions broker) {
        broker.observe(statistics.sendTimes());
        broker.metrics(metrics -> new MessageMetrics(metrics, statistics, topics).register());
        broker.onStart(() -> statistics.start(timer));
    }

    public Statistics statistics() {
        return statistics;
    }
}
