package io.pharos.broker.send.delay;

import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.server;

import io.pharos.base.Scheduler;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.state.topic.Parking;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.broker.storage.store.StoreSetup;
import io.pharos.protocol.extension.SkipDelayedMessages;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.replication.GetAllDelayOffset;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Messages with a delay level, which include the retries of pull consumers. */
public final class DelaysFeature implements Feature, MasterService {
    private final StorageFeature storage;
    private final DelayedMessages delayed;
    private final DrainHandlers drain;
    private final WaitingRoom mapping;

    public DelaysFeature(FeatureContext context, StorageFeature storage, Topics topics, Scheduler delaying)
            throws IOException {
        LiveConfig config = context.config();
        this.storage = storage;
        delayed = DelayedMessages.load(
                storage.store(),
                StoreSetup.delays(config.get()),
                config.get().configFolder().resolve("delayOffset.json"),
                new Parking(storage.store(), topics)::writeQueues,
                context.clock(),
                delaying,
                new DelayedMessages.Replication(storage.state(), storage.scheduler()));
        mapping = new WaitingRoom(StoreSetup.delays(config.get()));
        drain = new DrainHandlers(config.permission(), delayed);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(delayed.component());
        broker.sendStage(new DelayStage(() -> mapping));
        broker.masterService(this);
        broker.onArrival(delayed);
        RequestTable.Builder table = broker.requests(
                operator(SkipDelayedMessages.SPEC, Action.UPDATE), server(GetAllDelayOffset.SPEC, Action.GET));
        drain.enter(table);
        table.onEventLoop(
                GetAllDelayOffset.SPEC,
                Handler.answering(
                        (request, exchange) -> Reply.ok(delayed.progress().encode())));
        broker.runtimeInfo(drain::stats);
        broker.metrics(metrics ->
                metrics.gauge("pharos_delayed_messages", "Messages that wait for their time.", delayed::waiting));
        // The master delivers what waits on a slave.
        broker.onStop(StopStage.FINISH, report -> report.delayed(storage.role().isMaster() ? delayed.waiting() : 0));
    }

    @Override
    public void start() {
        try {
            delayed.settle();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void stop() {
        // Deliveries end with the scheduler.
    }

    public DelayedMessages messages() {
        return delayed;
    }
}
