package io.pharos.broker.consume.pull;

import static io.pharos.broker.core.request.RequestDescriptor.client;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.ReplayedDeletions;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.store.MessageStore;
import java.util.concurrent.Executor;

/** Pulls, with their long polls and filters. */
public final class PullFeature implements Feature {
    private static final int MAX_WAITING_PULLS = 200_000;

    private final Scheduler timer;
    private final SqlFilters filters;
    private final Clock clock;
    private final PulledOffsets progress;
    private final Pulling pulling;

    /**
     * Creates the feature.
     *
     * @param reading waits for the disk
     * @param filtering compiles and evaluates SQL92 filters
     */
    public PullFeature(
            FeatureContext context,
            MessageStore store,
            LongPolls polls,
            Topics topics,
            Offsets offsets,
            ClientsFeature clients,
            Statistics statistics,
            Executor reading,
            Executor filtering) {
        LiveConfig config = context.config();
        timer = context.timer();
        filters = new SqlFilters(filtering, context.clock());
        PullSettings settings = settings(config.get());
        clock = context.clock();
        progress = new PulledOffsets(
                offsets, clients.registry(), clients.stuck(), context.logLimiter(), clients.rules()::exists);
        pulling = new Pulling(
                store,
                new PullRules(
                        config.get().get(BrokerKeys.BROKER_NAME),
                        config.permission()::isReadable,
                        topics::find,
                        clients.rules(),
                        settings),
                progress,
                settings,
                context.clock(),
                statistics,
                reading,
                filters,
                polls);
        configure(config.get());
    }

    @Override
    public void contribute(Contributions broker) {
        new PullHandlers(pulling).enter(broker.requests(describe(PullMessage.SPEC), describe(PullMessage.LITE)));

        broker.extend(ReplayedDeletions.class, pulling::deleted);
        broker.onConfigure(this::configure);
        broker.metrics(metrics ->
                metrics.server().gauge("pharos_held_pulls", "Pulls that wait for messages.", pulling::waiting));
        broker.onStart(() -> {
            progress.start(clock.wallMillis());
            pulling.start(timer);
        });
        broker.onStop(StopStage.RELEASE, report -> pulling.releaseAll());
    }

    private static RequestDescriptor<PullMessage> describe(RequestSpec<PullMessage> spec) {
        return client(spec, Action.SUB)
                .on(PullMessage::consumerGroup, PullMessage::topic)
                .waiting()
                .onAnyReplica();
    }

    private void configure(BrokerConfig config) {
        pulling.configure(settings(config));
        filters.configure(config.get(BrokerKeys.ENABLE_PROPERTY_FILTER), config.get(BrokerKeys.FILTER_SUPPORT_RETRY));
    }

    private static PullSettings settings(BrokerConfig config) {
        return new PullSettings(
                config.get(BrokerKeys.LONG_POLLING_ENABLE),
                config.get(BrokerKeys.SHORT_POLLING_TIME_MILLS),
                config.get(BrokerKeys.LITE_PULL_MESSAGE_ENABLE),
                MAX_WAITING_PULLS);
    }

    public Pulling pulling() {
        return pulling;
    }

    public SqlFilters filters() {
        return filters;
    }
}
