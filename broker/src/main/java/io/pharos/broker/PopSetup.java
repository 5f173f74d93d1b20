package io.pharos.broker;

import io.pharos.base.FileOps;
import io.pharos.broker.cluster.internal.ClusterClient;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.offset.internal.PopProgress;
import io.pharos.broker.pop.internal.AssignmentHandlers;
import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.broker.pop.internal.PopHandlers;
import io.pharos.broker.pop.internal.PopRules;
import io.pharos.broker.pop.internal.PopService;
import io.pharos.broker.pop.internal.RequestModes;
import io.pharos.broker.stats.Statistics;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Puts pop consumption together. */
final class PopSetup implements PopRules, PopProgress {
    /** A lease takes 28 to 42 bytes. One group may hold half of all: a million on the default heap. */
    private static final int HEAP_PER_LEASE = 120;

    private static final int HEAP_PER_QUEUE = 2_048;
    private static final int HEAP_PER_POLL = 4_096;

    private final BrokerFiles files;
    private final Messaging messaging;
    private final BrokerThreads threads;
    private final PopService service;
    private final RequestModes modes;
    private volatile Supplier<BrokerConfig> currentConfig;

    /** Registers the pop state, so it must precede the recovery of the state log. */
    PopSetup(BrokerConfig config, BrokerFiles files, Messaging messaging, BrokerThreads threads, LogLimiter noise) {
        this.files = files;
        this.messaging = messaging;
        this.threads = threads;
        currentConfig = () -> config;
        long heap = Machine.heapBytes();
        PopService.Limits limits = new PopService.Limits(
                heap / HEAP_PER_LEASE, (int) (heap / HEAP_PER_QUEUE), (int) (heap / HEAP_PER_POLL));
        service = new PopService(
                files.store(),
                files.state(),
                files.offsets(),
                this,
                new PopService.Setup(
                        threads.clock(),
                        threads.popping(),
                        threads.popping(),
                        threads.reading(),
                        messaging.filters(),
                        limits,
                        noise));
        modes = new RequestModes(
                config.configFolder().resolve("messageRequestMode.json"), FileOps.system(), files.state());
        files.state().register(service.component());
        files.state().register(modes);
        files.role().register(service);
        files.offsets().follow(this);
        messaging.groups().poppedLastBy(service::poppedLast);
        messaging
                .retrying()
                .countPopRetriesBy((group, record) ->
                        service.retries(new GroupQueue(group, record.topic(), record.queueId()), record.queueOffset()));
    }

    PopService service() {
        return service;
    }

    void enter(
            RequestTable.Builder table,
            Supplier<BrokerConfig> config,
            ClientSetup clients,
            Statistics statistics,
            ClusterClient cluster) {
        currentConfig = config;
        new PopHandlers(service, statistics).enter(table, threads.reading());
        new AssignmentHandlers(
                        modes,
                        new KnownNames(files.topics(), files.groups(), clients.clients(), messaging.groups()::exists),
                        clients.clients(),
                        cluster::route,
                        () -> new AssignmentHandlers.Defaults(
                                config.get()
                                        .get(BrokerKeys.DEFAULT_MESSAGE_REQUEST_MODE)
                                        .equals("POP"),
                                config.get().whole(BrokerKeys.DEFAULT_POP_SHARE_QUEUE_NUM),
                                config.get().get(BrokerKeys.SERVER_LOAD_BALANCER_ENABLE)))
                .enter(table, threads.admin());
        clients.stuck().exempt(service::isPopping);
        threads.metrics()
                .gauge(
                        "pharos_pop_unacknowledged_messages",
                        "Popped messages without an ack.",
                        service::unacknowledged);
        threads.metrics().gauge("pharos_held_pops", "Pops that wait for messages.", service::waitingPolls);
    }

    @Override
    public long finishedAfter(String group, String topic, int queueId, long consumerOffset) {
        return service.acknowledgedAfter(group, topic, queueId, consumerOffset);
    }

    @Override
    public void offsetsReset(String group, String topic) {
        service.offsetsReset(group, topic);
    }

    @Override
    public void offsetCommitted(String group, String topic, int queueId, long offset) {
        service.offsetCommitted(new GroupQueue(group, topic, queueId), offset);
    }

    @Override
    public void forget(String group, @Nullable String topic) {
        try {
            service.forget(group, topic).join();
            if (topic == null) {
                modes.deleteGroup(group).join();
            }
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RequestFailed refusal ? refusal : failure;
        }
    }

    @Override
    public List<GroupQueue> queues(String group, String topic, int queueId) {
        TopicConfig config =
                messaging.pulling().rules().checkReadable(group, topic, queueId < 0 ? null : queueId, files.store());
        if (!messaging.groups().exists(group)) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group[" + Quoted.bounded(group) + "] does not exist; create it first");
        }
        List<GroupQueue> queues = new ArrayList<>(config.readQueues());
        // Stored messages stay readable when their topic shrinks.
        for (int id = 0; id < config.readQueues() || files.store().hasQueue(topic, id); id++) {
            queues.add(new GroupQueue(group, topic, id));
        }
        // Resent dead letters, and retries that Apache RocketMQ left in a store that was taken over.
        for (int flag = 1; flag <= 2; flag++) {
            String retries = PopReceipt.storedTopic(group, topic, flag);
            if (files.topics().find(retries) != null
                    && !files.groups().contains(retries.substring(Names.RETRY.length()))) {
                queues.add(new GroupQueue(group, retries, 0));
            }
        }
        return queues;
    }

    @Override
    public boolean readsYoungQueuesWhole() {
        return currentConfig.get().get(BrokerKeys.INIT_POP_OFFSET_BY_CHECK_MSG_IN_MEM);
    }

    @Override
    public int maxRetries(String group) {
        return messaging.groups().of(group).maxTimes();
    }

    @Override
    public CompletionStage<?> deadLetter(String group, long physicalOffset, String host) {
        SendBack request = new SendBack(physicalOffset, group, -1, null, null, false, null);
        return CompletableFuture.supplyAsync(
                        () -> messaging.retrying().sendBack(request, host, threads.creating()), threads.lookups())
                .thenCompose(Function.identity());
    }
}
