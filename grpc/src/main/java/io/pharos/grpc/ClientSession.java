package io.pharos.grpc;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import io.pharos.base.Scheduler;
import io.pharos.broker.consume.pop.RenewLease;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.bridge.LeaseReceipt;
import io.pharos.broker.frontend.bridge.Renewals;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.broker.frontend.receive.ConsumedTopics;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.ConsumeMessageDirectly;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.lite.NotifyUnsubscribeLite;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.remoting.internal.ProxyAware;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client id, which outlives single streams and connections. The broker's registry of clients sees it as one connection, and
 * its requests to the client become telemetry commands. Thread-safe.
 */
final class ClientSession implements VerifiedConnection, ProxyAware {
    /** Clients reopen a broken stream after a second. */
    private static final long RECONNECT_NANOS = Duration.ofSeconds(5).toNanos();

    /** For a client that calls without a stream. Some SDKs reopen theirs only after minutes, or never. */
    private static final long WITHOUT_STREAM_NANOS = Duration.ofSeconds(90).toNanos();

    /** Three heartbeats of the Node.js SDK. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(30).toNanos();

    private static final int MAX_PENDING_COMMANDS = 16;

    /** A client has a stream for each address by which it knows this broker. */
    private static final int MAX_STREAMS = 4;

    /** A heartbeat can leave its subscriptions out only if it has a fingerprint. */
    private static final int ANY_FINGERPRINT = 1;

    private static final int LARGE_COMMAND_BYTES = 4 << 20;

    private final BrokerCore core;
    private final Brokers brokers;
    private final long id;
    private final Renewals renewals;
    private final PushWindow window = new PushWindow();
    private final ConsumedTopics topics;
    private final ReceivePace pace;
    private final Map<String, CompletableFuture<TelemetryCommand>> pending = new ConcurrentHashMap<>();
    private final SortedSet<String> producerGroups = new TreeSet<>();
    private final Set<String> halfMessageTopics = new HashSet<>();
    private SortedMap<String, Membership> memberships = new TreeMap<>();
    private boolean hasSettings;
    private boolean isRegistered;
    private volatile Sdk sdk;
    private volatile boolean pushConsumer;
    private volatile boolean liteConsumer;
    private volatile long requestTimeoutMillis;
    private volatile Caller caller;

    /** The newest comes first. */
    private volatile List<Outlet> streams = List.of();

    /** The last heartbeat call, or else the start of the session. */
    private volatile long heartbeatNanos;

    private volatile boolean hasSentHeartbeat;
    private volatile long heardNanos;
    private volatile long graceNanos = WITHOUT_STREAM_NANOS;
    private volatile boolean open = true;

    /** The server's side of a telemetry stream. */
    interface Outlet {
        /** Returns false if the client does not read. */
        boolean send(TelemetryCommand command);

        void end();
    }

    ClientSession(BrokerCore core, Brokers brokers, Caller first, AtomicInteger allRenewals) {
        this.core = core;
        this.brokers = brokers;
        id = core.portGuard().newConnectionId();
        caller = first.detached();
        sdk = first.sdk();
        topics = new ConsumedTopics(core.clock());
        pace = new ReceivePace(core.clock());
        heardNanos = core.clock().monotonicNanos();
        heartbeatNanos = heardNanos;
        renewals = new Renewals(allRenewals, core.clock(), window::finished, this::extend);
    }

    private CompletableFuture<Reply> extend(LeaseReceipt receipt, RenewLease renewal) {
        return brokers.call(caller, receipt.brokerName(), receipt.topic(), renewal);
    }

    String clientId() {
        return caller.clientId();
    }

    Renewals renewals() {
        return renewals;
    }

    PushWindow window() {
        return window;
    }

    ReceivePace pace() {
        return pace;
    }

    ConsumedTopics topics() {
        return topics;
    }

    boolean isLiteConsumer() {
        return liteConsumer;
    }

    /** Settings, heartbeats and receives all tell the client's type, and any of them may come first. */
    void identify(ClientType type) {
        pushConsumer = type == ClientType.PUSH_CONSUMER || type == ClientType.LITE_PUSH_CONSUMER;
        // A receive does not tell whether its consumer is a lite one.
        if (SdkSettings.isLite(type)) {
            liteConsumer = true;
        }
    }

    boolean isPushConsumer() {
        return pushConsumer;
    }

    void heard(Caller by) {
        caller = by.detached();
        heardNanos = core.clock().monotonicNanos();
        graceNanos = WITHOUT_STREAM_NANOS;
    }

    /** The request timeout of the client's settings; 0 if it is unknown. */
    long requestTimeoutMillis() {
        return requestTimeoutMillis;
    }

    /** Adds a stream, and ends the oldest if there are too many. */
    void attach(Outlet outlet) {
        List<Outlet> all;
        synchronized (this) {
            all = Stream.concat(Stream.of(outlet), streams.stream()).distinct().toList();
            streams = all.stream().limit(MAX_STREAMS).toList();
        }
        all.stream().skip(MAX_STREAMS).forEach(Outlet::end);
        updateProducerGroups();
    }

    /** Registers the topics or the group of the settings. */
    CompletableFuture<?> apply(Settings settings) {
        synchronized (this) {
            requestTimeoutMillis = Resources.millis(settings.getRequestTimeout());
            hasSettings = true;
            sdk = Sdk.of(settings.getUserAgent()).orElse(caller.sdk());
            identify(settings.getClientType());
            memberships = SdkSettings.memberships(settings, core.clock().wallMillis());
            memberships
                    .values()
                    .forEach(group -> topics.subscribed(group.subscriptions().values()));
            settings.getPublishing().getTopicsList().forEach(topic -> addProducerGroup(topic.getName()));
        }
        return heartbeat();
    }

    /** Follows {@link #apply}. A client must not start before this completes, or it could miss messages of a broadcast. */
    CompletableFuture<?> joinBroadcast() {
        Membership group = group();
        return group == null
                ? CompletableFuture.completedFuture(null)
                : new BroadcastJoins(core, brokers)
                        .subscribe(
                                caller,
                                group.group(),
                                topics.trackAges(group.subscriptions().keySet()));
    }

    void refreshBroadcast() {
        Membership group = group();
        if (group != null) {
            new BroadcastJoins(core, brokers).refresh(caller, group.group(), topics);
        }
    }

    private synchronized @Nullable Membership group() {
        return memberships.isEmpty() ? null : memberships.get(memberships.firstKey());
    }

    void detach(Outlet outlet) {
        synchronized (this) {
            if (!streams.contains(outlet)) {
                return;
            }
            streams = streams.stream().filter(other -> !other.equals(outlet)).toList();
            graceNanos = RECONNECT_NANOS;
            heardNanos = core.clock().monotonicNanos();
        }
        updateProducerGroups();
    }

    synchronized void forgetStreams() {
        streams = List.of();
    }

    /** Makes a consumer a member of its group until its settings arrive. */
    synchronized void joinGroup(String group) {
        if (memberships.isEmpty()) {
            memberships = SdkSettings.memberships(group, new TreeMap<>());
        }
    }

    /** Whether its settings or a heartbeat have named a consumer group. */
    synchronized boolean isMember() {
        return !memberships.isEmpty();
    }

    /** Returns whether it is new. */
    private synchronized boolean addProducerGroup(String topic) {
        return producerGroups.size() < HeartBeatBody.MOST_GROUPS - 1 && producerGroups.add(topic);
    }

    /** Lets transaction checks for a topic reach a producer that did not declare it. */
    void sendsHalfMessages(String topic) {
        boolean added;
        synchronized (this) {
            added = addProducerGroup(topic);
            if (producerGroups.contains(topic)) {
                halfMessageTopics.add(topic);
            }
        }
        if (added) {
            CompletableFuture<?> unused = heartbeat();
        }
    }

    /** The topics for which other masters must reach this producer through this broker. */
    synchronized List<String> relayedTopics() {
        if (streams.isEmpty()) {
            return List.of();
        }
        return List.copyOf(brokers.isProxy() ? producerGroups : halfMessageTopics);
    }

    @Override
    public @Nullable String claimedAccessKey() {
        return caller.claimedAccessKey();
    }

    @Override
    public @Nullable Credential credential() {
        return caller.credential();
    }

    /** A producer is registered only while it has a stream, so that checks go to those that can receive them. */
    private void updateProducerGroups() {
        synchronized (this) {
            if (!open || producerGroups.isEmpty()) {
                return;
            }
        }
        CompletableFuture<?> unused = heartbeat();
    }

    /** Registers the client with the broker, or renews that. */
    CompletableFuture<?> heartbeat() {
        HeartBeatBody body;

        synchronized (this) {
            isRegistered = true;
            // A consumer that has reconnected may send its settings only after minutes.
            boolean lacksSubscriptions = !hasSettings && !memberships.isEmpty();
            body = new HeartBeatBody(
                    caller.clientId(),
                    streams.isEmpty() ? new TreeSet<>() : producerGroups,
                    memberships,
                    lacksSubscriptions ? ANY_FINGERPRINT : 0,
                    lacksSubscriptions);
        }
        return brokers.local(this, HeartBeat.of(body), sdk.remotingLanguage());
    }

    boolean hasLeft(long nowNanos) {
        return streams.isEmpty() && nowNanos - heardNanos > graceNanos;
    }

    void sentHeartbeat() {
        heartbeatNanos = core.clock().monotonicNanos();
        hasSentHeartbeat = true;
    }

    boolean hasSentHeartbeat() {
        return hasSentHeartbeat;
    }

    /** Whether a consumer seems to have stopped, and leaked its stream. A push consumer may leak its receives too. */
    boolean isAbandoned(long nowNanos) {
        return sdk.has(Sdk.Bug.RECONNECTS_AFTER_SHUTDOWN)
                && nowNanos - (pushConsumer ? heartbeatNanos : heardNanos) > SILENCE_NANOS
                && isMember();
    }

    /** Leaves the group until the next heartbeat. The stream stays open, because the client would join again with a new one. */
    void unregister() {
        synchronized (this) {
            if (!isRegistered) {
                return;
            }
            isRegistered = false;
        }
        core.closed(this);
    }

    /** The client has responded to a command. */
    void responded(String nonce, TelemetryCommand response) {
        CompletableFuture<TelemetryCommand> waiting = pending.get(nonce);
        if (waiting != null) {
            waiting.complete(response);
        }
    }

    /** Fails unless a transaction check is written to an open stream, so that the broker does not count it. */
    @Override
    public CompletableFuture<Void> notify(Request request) {
        if (request instanceof NotifyUnsubscribeLite evicted) {
            TelemetryCommand.Builder command = TelemetryCommand.newBuilder();
            command.getNotifyUnsubscribeLiteCommandBuilder().setLiteTopic(evicted.liteTopic());
            return send(command) ? CompletableFuture.completedFuture(null) : unreachable();
        }
        // Pop needs no other notification, such as that of a rebalance.
        return request instanceof CheckTransactionState check && !deliver(check)
                ? unreachable()
                : CompletableFuture.completedFuture(null);
    }

    /** Returns whether the check was written to an open stream. */
    boolean deliver(CheckTransactionState check) {
        MessageRecord half = Records.of(check.body()).get(0);
        String topic = Objects.requireNonNullElse(check.topic(), half.topic());
        Handles.Transaction transaction = new Handles.Transaction(
                Objects.requireNonNullElse(check.brokerName(), brokers.ownName()),
                check.queueOffset(),
                check.physicalOffset());
        return send(TelemetryCommand.newBuilder()
                .setRecoverOrphanedTransactionCommand(RecoverOrphanedTransactionCommand.newBuilder()
                        .setMessage(OutgoingMessages.of(
                                half, Resource.newBuilder().setName(topic).build(), DigestType.MD5))
                        .setTransactionId(transaction.text(topic))));
    }

    @Override
    public CompletableFuture<Command> call(Request request, Duration timeout) {
        String nonce = UUID.randomUUID().toString();
        TelemetryCommand.Builder command = TelemetryCommand.newBuilder();
        if (request instanceof GetConsumerRunningInfo info) {
            command.getPrintThreadStackTraceCommandBuilder().setNonce(nonce);
            return info.stacks()
                    ? ask(nonce, command, timeout)
                            .thenApply(response ->
                                    runningInfo(response.getThreadStackTrace().getThreadStackTrace()))
                    : CompletableFuture.completedFuture(runningInfo(null));
        }
        if (request instanceof ConsumeMessageDirectly direct) {
            MessageRecord record = Records.of(direct.body()).get(0);
            Resource topic = Resource.newBuilder().setName(record.topic()).build();
            command.getVerifyMessageCommandBuilder()
                    .setNonce(nonce)
                    .setMessage(OutgoingMessages.of(record, topic, DigestType.MD5));
            return ask(nonce, command, timeout).thenApply(response -> consumeResult(response.getStatus()));
        }
        return CompletableFuture.failedFuture(
                new IOException("gRPC clients do not serve " + request.spec().name()));
    }

    private CompletableFuture<TelemetryCommand> ask(String nonce, TelemetryCommand.Builder command, Duration timeout) {
        CompletableFuture<TelemetryCommand> response = new CompletableFuture<>();
        pending.put(nonce, response);
        if (pending.size() > MAX_PENDING_COMMANDS || !send(command)) {
            pending.remove(nonce);
            return unreachable();
        }
        Scheduler.Cancellation expiry =
                core.timer().schedule(timeout, () -> response.completeExceptionally(new TimeoutException()));
        return response.whenComplete((result, failure) -> {
            pending.remove(nonce);
            expiry.cancel();
        });
    }

    private boolean send(TelemetryCommand.Builder command) {
        TelemetryCommand built = command.setStatus(Statuses.OK).build();
        return (!sdk.has(Sdk.Bug.BREAKS_ON_LARGE_COMMANDS) || built.getSerializedSize() <= LARGE_COMMAND_BYTES)
                && streams.stream().anyMatch(outlet -> outlet.send(built));
    }

    private static <T> CompletableFuture<T> unreachable() {
        return CompletableFuture.failedFuture(new IOException("the client's telemetry stream is closed or full"));
    }

    /** Source of the form: Apache RocketMQ's {@code ConsumerRunningInfo}. */
    private synchronized Command runningInfo(@Nullable String stacks) {
        return response(Json.write(json -> {
            json.writeStartObject();
            if (stacks != null) {
                json.writeStringField("jstack", stacks);
            }
            json.writeObjectFieldStart("properties");
            json.writeStringField("PROP_CONSUME_TYPE", "CONSUME_POP");
            json.writeEndObject();
            json.writeArrayFieldStart("subscriptionSet");
            for (Membership membership : memberships.values()) {
                for (Subscription subscription : membership.subscriptions().values()) {
                    subscription.write(json);
                }
            }
            json.writeEndArray();
            json.writeEndObject();
        }));
    }

    /** Source of the form: Apache RocketMQ's {@code ConsumeMessageDirectlyResult}. */
    private static Command consumeResult(Status status) {
        return response(Json.write(json -> {
            json.writeStartObject();
            json.writeStringField("consumeResult", status.getCode() == Code.OK ? "CR_SUCCESS" : "CR_LATER");
            json.writeStringField("remark", status.getCode().name());
            json.writeEndObject();
        }));
    }

    private static Command response(byte[] body) {
        return Command.response(0, Reply.ok(body));
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public String peer() {
        return caller.peer();
    }

    @Override
    public @Nullable String proxyHost() {
        return caller.proxyHost();
    }

    @Override
    public boolean comesFrom(AddressList allowed) {
        return caller.comesFrom(allowed);
    }

    @Override
    public Set<String> certificateNames() {
        return caller.certificateNames();
    }

    @Override
    public long heardNanos() {
        return heardNanos;
    }

    @Override
    public void noticeLossWithin(Duration within) {
        // HTTP/2 pings detect a lost peer.
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    /** Ends the streams and the registration. The messages of a push consumer are released by {@link ClientSessions}. */
    @Override
    public void close() {
        open = false;
        streams.forEach(Outlet::end);
        core.closed(this);
    }
}
