package io.pharos.broker.send.timer;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.operator;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopReport;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.settings.ServicePermission;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.TopicMetrics;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.broker.storage.takeover.ApacheTimers;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import io.pharos.protocol.route.Permission;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Timed messages, their names and their recall. */
public final class TimersFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(TimersFeature.class);

    private final ServicePermission permission;
    private final StorageFeature storage;
    private final Scheduler timer;
    private final Clock clock;
    private final TimerMetrics metrics;
    private final LiveConfig config;
    private final TimerTable pending;
    private final Timers timers;
    private final NamedTimers named;
    private final TimerDelivery delivery;
    private final ExtensionPoint<ApacheDestination> destinations = new ExtensionPoint<>(ApacheDestination.class);
    private volatile TimerSettings settings;

    public TimersFeature(
            FeatureContext context, StorageFeature storage, Topics topics, Executor lookups, Executor merging) {
        config = context.config();
        timer = context.timer();
        clock = context.clock();
        permission = config.permission();
        this.storage = storage;
        settings = settingsOf(config.get());
        metrics = new TimerMetrics(new TopicMetrics(config.get(), topics));
        LogLimiter logLimiter = new LogLimiter(clock, "timed messages", Duration.ofSeconds(10), 20);
        MessageStore store = storage.store();
        Parking parking = new Parking(store, topics);
        pending = new TimerTable(
                store.settings().root().resolve("timers"),
                merging,
                visitor -> ApacheTimers.replay(store, storage.apacheTimerSlotMillis(), visitor),
                logLimiter);
        timers = new Timers(pending, parking, storage.state(), () -> settings, lookups, clock);
        named = new NamedTimers(pending, timers, parking, storage.state(), lookups);
        delivery = new TimerDelivery(pending, parking, storage.state(), () -> settings, metrics::delivered, logLimiter);
    }

    private static TimerSettings settingsOf(BrokerConfig config) {
        return new TimerSettings(
                config.get(BrokerKeys.BROKER_NAME),
                config.get(BrokerKeys.TIMER_WHEEL_ENABLE),
                config.get(BrokerKeys.TIMER_STOP_DEQUEUE),
                config.get(BrokerKeys.TIMER_MAX_DELAY_SEC),
                config.get(BrokerKeys.RECALL_MESSAGE_ENABLE));
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(pending);
        declareWayBack(broker);
        pending.jobs().forEach(broker::job);
        contributeNames(broker);
        broker.sendStage(new TimerStage(timers, storage.store().settings().delays(), metrics, clock));
        broker.sendStage(
                new StartDeliverTimeStage(config, storage.store().settings().delays(), clock));
        broker.masterService(timers);
        broker.masterService(delivery);
        pending.onAdded(storage.scheduler().add("timers", delivery)::wakeAt);
        RequestTable.Builder table = broker.requests(
                client(RecallMessage.SPEC, Action.PUB)
                        .onTopic(RecallMessage::topic)
                        .relayed(),
                operator(ListTimers.SPEC, Action.GET)
                        .or(Action.SUB)
                        .onAll(Resource.Kind.TOPIC)
                        .onAnyReplica(),
                operator(RemoveTimers.SPEC, Action.UPDATE));
        new TimerHandlers(timers, this::isWritable).enter(table, storage.afterCatchUp(broker.pool(Pool.ADMIN)));
        broker.onConfigure(next -> settings = settingsOf(next));
        broker.metrics(shown -> metrics.register(shown, timer, pending::countByTopic, this::latenessMillis));
        broker.runtimeInfo(this::runtimeInfo);
        broker.onStop(StopStage.FINISH, this::finish);
        broker.onStop(StopStage.CLOSE, report -> close());
    }

    /** Its stage must come before that of the timers without a name. */
    private void contributeNames(Contributions broker) {
        broker.sendStage(
                new NamedTimerStage(named, timers, storage.store().settings().delays(), metrics, clock));
        broker.requests(
                        client(CancelTimer.SPEC, Action.PUB)
                                .onTopic(CancelTimer::topic)
                                .relayed(),
                        client(ListPendingTimers.SPEC, Action.GET)
                                .or(Action.PUB, Action.SUB)
                                .onTopic(ListPendingTimers::topic)
                                .relayed())
                .onEventLoop(CancelTimer.SPEC, (request, exchange) -> cancel(request))
                .on(
                        storage.afterCatchUp(broker.pool(Pool.ADMIN)),
                        ListPendingTimers.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(named.list(request).encode())));
        broker.metrics(shown ->
                shown.gauge("pharos_timer_names", "Pending timed messages that have a name.", pending::namedSize));
    }

    private CompletionStage<Reply> cancel(CancelTimer request) {
        return named.cancel(request.topic(), request.name()).thenApply(cancelled -> {
            if (cancelled) {
                metrics.cancelled(request.topic());
            }
            return Reply.ok(new CancelTimer.Answer(cancelled, !isWritable()).toExt());
        });
    }

    private boolean isWritable() {
        return (permission.announced() & Permission.WRITE) != 0;
    }

    private long latenessMillis() {
        return delivery.latenessMillis(clock.wallMillis());
    }

    private Map<String, String> runtimeInfo() {
        Map<String, String> entries = new HashMap<>(metrics.rates());
        entries.put("timerCongestNum", Long.toString(pending.size()));
        entries.put("timerReadBehind", Long.toString(TimeUnit.MILLISECONDS.toSeconds(latenessMillis())));
        if (pending.namedSize() > 0) {
            entries.put(RuntimeKeys.NAMED_TIMERS, Long.toString(pending.namedSize()));
        }
        return entries;
    }

    public Timers timers() {
        return timers;
    }

    private void declareWayBack(Contributions broker) {
        TimerHandBack handBack =
                new TimerHandBack(storage.store(), storage.state(), pending, timers, storage.apacheTimerSlotMillis());
        Duration rollWindow = ApacheTimers.rollWindow(config.get());
        broker.extensionPoint(destinations);
        broker.wayBack(pending.wayBack()
                .checking(
                        GetWayBack.Kind.STEP,
                        () -> pending.size() == 0 ? List.of() : List.of(pending.size() + " timed messages"),
                        " wait for its next start; Apache RocketMQ cannot deliver them, so run 'pharos go-back' or"
                                + " 'pharos drain --handover' before you hand it this store")
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> settings.enabled() || pending.size() == 0
                                ? List.of()
                                : List.of("the timed messages; set timerWheelEnable=true"))
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> handBack.losesTimers(config.live().retention().keep(), rollWindow, clock.wallMillis())
                                ? List.of("the timed messages that are due later than fileReservedTime from now;"
                                        + " set it to "
                                        + (rollWindow.minusMillis(1).toHours() + 1) + " or more")
                                : List.of())
                .naming(() -> pending.countByTopic().keySet())
                .handingOver(() -> {
                    ApacheTimers.retire(storage.store(), storage.apacheTimerSlotMillis(), clock.wallMillis());
                    handBack.run(destinations.orElse((topic, record) -> topic));
                }));
        broker.onRecover(() -> {
            if (storage.isFromApache()) {
                handBack.reload();
                storage.state().snapshots().touch(pending);
            }
        });
    }

    /** Without pending timers, every stop leaves the store ready for Apache RocketMQ. */
    private void finish(StopReport report) {
        if (storage.role().isMaster()) {
            storage.storeFinalProgress("timers", () -> {
                if (pending.size() == 0) {
                    ApacheTimers.retire(storage.store(), storage.apacheTimerSlotMillis(), clock.wallMillis());
                }
            });
        }
    }

    private void close() {
        try {
            pending.close();
        } catch (IOException failure) {
            LOG.warn("timer files not closed reason=[{}]", failure.toString());
        }
    }
}
