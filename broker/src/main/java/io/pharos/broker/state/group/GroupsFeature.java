package io.pharos.broker.state.group;

import io.pharos.base.FileOps;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.state.access.KnownGroups;
import java.io.IOException;

/** The table of consumer groups. */
public final class GroupsFeature implements Feature {
    /** A group's JSON is larger than a topic's: 50,000 groups on the default heap. */
    private static final int HEAP_PER_GROUP = 5_120;

    private static final int RETAINED_PER_GROUP = 1_300;

    private final LiveConfig config;
    private final Groups groups;

    public GroupsFeature(FeatureContext context, StateLog state) throws IOException {
        config = context.config();
        groups = Groups.open(
                config.get().configFolder().resolve("subscriptionGroup.json"),
                config.live().autoCreateSubscriptionGroup(),
                FileOps.system(),
                context.clock(),
                new TableQuota(
                        context.memory().heapBytes() / HEAP_PER_GROUP,
                        context.memory().open("groups", MemoryBudget.Kind.STORED, RETAINED_PER_GROUP)),
                state);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(groups.component());
        broker.extensionPoint(groups.extensionPoint());
        broker.extend(KnownGroups.class, groups::contains);
        broker.onConfigure(next -> groups.autoCreate(config.live().autoCreateSubscriptionGroup()));
        broker.metrics(metrics -> metrics.gauge(
                "rocketmq_consumer_group_number",
                "Configured consumer groups.",
                () -> groups.all().size()));
    }

    public Groups table() {
        return groups;
    }
}
