package io.pharos.broker.state.registration;

import static io.pharos.broker.core.request.RequestDescriptor.server;

import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.settings.ServicePermission;
import io.pharos.broker.core.table.RouteSpace;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.namesrv.NotifyMinBrokerIdChange;
import io.pharos.remoting.Exchange;
import io.pharos.server.AccessSetup;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Registers the broker's topics with the name servers. Replication decides the role. */
public final class RegistrationFeature implements Feature {
    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(30);

    private final String cluster;
    private final Scheduler background;
    private final ServicePermission permission;
    private final MessageStore store;
    private final Topics topics;
    private final Scheduler timer;
    private final RoutePermission routePermission;
    private final NameServers nameServers;
    private volatile int registeredPermission;

    public RegistrationFeature(
            FeatureContext context, MessageStore store, Topics topics, AccessSetup access, NameServers.Threads threads)
            throws IOException {
        LiveConfig config = context.config();
        timer = context.timer();
        background = context.background();
        cluster = config.get().identity().cluster();
        permission = config.permission();
        this.store = store;
        this.topics = topics;
        registeredPermission = permission.announced();
        routePermission = new RoutePermission(
                permission::announced,
                () -> store.refusal()
                        .filter(refusal -> refusal.reason() != StoreRefused.Reason.CLOSED)
                        .isPresent());
        nameServers = new NameServers(
                config.get(),
                () -> new BrokerState(topics.table(), routePermission.current()),
                new OrderTopicConfig(topics, context.backgroundExecutor()),
                access.peerCredential(),
                threads,
                timer,
                context.clock());
        nameServers.configure(config.get());
    }

    @Override
    public void contribute(Contributions broker) {
        nameServers.enter(broker.requests(server(NotifyMinBrokerIdChange.SPEC, Action.UPDATE)));
        broker.stage(Stage.ROLE, request -> sendsOrReceives(request) ? this::requireAdmittedStore : null);
        broker.extend(
                RouteSpace.class, () -> nameServers.routeUsage(topics.all().size()));
        broker.onConfigure(this::configure);
        broker.metrics(this::show);
        broker.runtimeInfo(this::runtimeInfo);
        broker.onRecover(() -> nameServers.store().opened(store, cluster));
        broker.onStart(() -> {
            background.every(PROGRESS_PERIOD, () -> nameServers.store().advance(store.logEnd()));
            topics.onChange(nameServers::changed);
            routePermission.watch(timer, nameServers::changed);
        });
        // Producers that still have the old route are served until the end, because some would not try another broker.
        broker.onStop(
                StopStage.LEAVE, report -> report.unnotified(nameServers.leave().untold()));
        broker.onStop(StopStage.CLOSE, report -> nameServers.close());
    }

    private static boolean sendsOrReceives(RequestDescriptor<?> request) {
        return request.authorization().waits()
                || (request.action() == Action.PUB && request.servedBy() != RequestDescriptor.ServedBy.ANY_REPLICA);
    }

    /** Clients with a cached route still arrive at a refused store, where no consumer would find their messages. */
    private CompletionStage<Reply> requireAdmittedStore(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        if (nameServers.store().isRefused() && nameServers.status().stream().noneMatch(NameServerStatus::registered)) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "the name servers refuse this broker's store; see 'pharos doctor'");
        }
        return handler.get();
    }

    private void configure(BrokerConfig next) {
        nameServers.configure(next);
        if (permission.announced() != registeredPermission) {
            registeredPermission = permission.announced();
            nameServers.changed();
        }
    }

    /** Lets the tools say why a running broker is in no route. */
    private Map<String, String> runtimeInfo() {
        return nameServers.status().stream()
                .filter(server -> !server.registered() && server.failure() != null)
                .findFirst()
                .map(server ->
                        Map.of(RuntimeKeys.REGISTRATION_PROBLEM, "at " + server.address() + ", " + server.failure()))
                .orElse(Map.of());
    }

    private void show(BrokerMetrics metrics) {
        metrics.gauge(
                "pharos_awaits_undrain",
                "1 while the name servers refuse this broker until its undrain.",
                () -> nameServers.store().awaitsUndrain() ? 1 : 0);
        metrics.server()
                .gauges(
                        "pharos_name_servers",
                        "Name servers, by whether they have this broker.",
                        List.of("registered"),
                        all -> {
                            List<NameServerStatus> status = nameServers.status();
                            long registered = status.stream()
                                    .filter(NameServerStatus::registered)
                                    .count();
                            all.call((double) registered, "true");
                            all.call((double) (status.size() - registered), "false");
                        });
    }

    public NameServers nameServers() {
        return nameServers;
    }
}
