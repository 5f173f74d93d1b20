package io.pharos.broker.send.producer;

import static io.pharos.broker.core.request.RequestDescriptor.client;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.HostShares;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.send.delay.WaitingRoom;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StoreSetup;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import io.pharos.server.config.ServerKeys;
import io.pharos.store.MessageStore;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends, replies, and the messages that consumers send back. */
public final class SendFeature implements Feature {
    /** Topics that the messages of one host may create: a tenth of what there may be. */
    private static final int MAX_TOPICS_PER_HOST = 25_000;

    private final Clients clients;
    private final AccessGuard guard;
    private final LogLimiter logLimiter;
    private final Clock clock;
    private final Retrying retrying;
    private final MessageStore store;
    private final Topics topics;
    private final SendSettings settings;
    private final Writability writability;
    private final Sending.Surroundings surroundings;
    private final InflatedSends inflated;
    private final LateSendTracker lateSends;

    public SendFeature(
            FeatureContext context,
            MessageStore store,
            Topics topics,
            ClientsFeature clients,
            Statistics statistics,
            RetryTimer timer) {
        LiveConfig config = context.config();
        guard = context.guard();
        logLimiter = context.logLimiter();
        clock = context.clock();
        this.clients = clients.registry();
        lateSends = new LateSendTracker(config.permission(), clock);
        settings = settings(config.get());
        Duration grace = Duration.ofSeconds(config.get().get(BrokerKeys.PERMISSION_GRACE_SECONDS));
        writability = new Writability(
                config.get().get(BrokerKeys.BROKER_NAME),
                config.permission()::enforced,
                topic -> topics.becameReadOnlyWithin(topic, grace));
        HostShares newTopics = new HostShares("topics", MAX_TOPICS_PER_HOST, "mqadmin updateTopic");
        retrying = new Retrying(store, topics, clients.rules(), writability, settings, statistics, newTopics);
        retrying.retryTimer().add(timer);
        this.store = store;
        this.topics = topics;
        surroundings = new Sending.Surroundings(clock, () -> config.live().maxMessageSize(), statistics, newTopics);
        inflated = new InflatedSends(context.memory().heapBytes(), config.get().whole(ServerKeys.FRAME_LIMIT));
        context.memory().open("inflated_sends", MemoryBudget.Kind.TRANSIENT, 1).countBy(inflated::usedBytes);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extensionPoint(retrying.retryCounter());
        Sending sending = new Sending(
                store,
                topics,
                writability,
                retrying,
                settings,
                surroundings,
                new SendPath(inflated, broker.sendStages(), lateSends::record));
        broker.runtimeInfo(lateSends::runtimeInfo);
        RequestTable.Builder table = broker.requests(
                describe(SendMessage.LONG),
                describe(SendMessage.SHORT),
                describe(SendMessage.BATCH),
                describe(SendMessage.REPLY),
                describe(SendMessage.REPLY_SHORT),
                client(SendBack.SPEC, Action.SUB)
                        .onGroup(SendBack::group)
                        .onRecord(SendBack::physicalOffset)
                        .relayed());
        new SendHandlers(sending, retrying)
                .enter(table, broker.pool(Pool.CREATING), broker.pool(Pool.LOOKUPS), logLimiter);
        new ReplyHandlers(sending, this::requester, clock).enter(table, broker.pool(Pool.CREATING));
        broker.onConfigure(next -> sending.configure(settings(next)));
    }

    /** A client chooses its id freely, so another user must not get a reply by using the requester's. */
    private @Nullable Connection requester(String clientId) {
        List<Connection> connections = clients.connectionsOf(clientId);
        if (!guard.haveOneUser(connections)) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "reply not delivered: several users are connected with the client id [" + Quoted.bounded(clientId)
                            + "]; give the requester an instanceName of its own");
        }
        return connections.isEmpty() ? null : connections.getLast();
    }

    private static RequestDescriptor<SendMessage> describe(RequestSpec<SendMessage> spec) {
        return client(spec, Action.PUB).onTopic(SendMessage::topic).relayed();
    }

    private static SendSettings settings(BrokerConfig config) {
        return new SendSettings(
                config.get(BrokerKeys.BROKER_CLUSTER_NAME),
                config.get(BrokerKeys.REGION_ID),
                config.get(BrokerKeys.TRACE_ON),
                config.host(),
                new WaitingRoom(StoreSetup.delays(config)));
    }

    public Retrying retrying() {
        return retrying;
    }
}
