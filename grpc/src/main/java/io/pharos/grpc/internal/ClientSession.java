package io.pharos.grpc.internal;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.ConsumeMessageDirectly;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.remoting.Connection;
import io.pharos.remoting.access.AddressList;
import java.io.IOException;
import java.time.Duration;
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
import org.jspecify.annotations.Nullable;

/**
 * A client id, which outlives single streams and connections. The broker's registry of clients sees it as one connection, and
 * its requests to the client become telemetry commands. Thread-safe.
 */
final class ClientSession implements Connection {
    /** Clients reopen a broken stream after a second. */
    private static final long RECONNECT_NANOS = Duration.ofSeconds(5).toNanos();

    /** For a client whose calls have overtaken its settings. */
    private static final long WITHOUT_STREAM_NANOS = Duration.ofSeconds(90).toNanos();

    private static final int MAX_PENDING_COMMANDS = 16;

    private final BrokerCore core;
    private final Brokers brokers;
    private final long id;
    private final Renewals renewals;
    private final Map<String, CompletableFuture<TelemetryCommand>> pending = new ConcurrentHashMap<>();
    private final SortedSet<String> producerGroups = new TreeSet<>();
    private SortedMap<String, Membership> memberships = new TreeMap<>();
    private Language language = Language.OTHER;
    private volatile Caller caller;
    private volatile @Nullable Outlet stream;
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
        heardNanos = core.clock().monotonicNanos();
        renewals = new Renewals(allRenewals, core.clock(), this::extend);
    }

    private CompletableFuture<?> extend(Handles.Receipt receipt, long millis) {
        return brokers.call(
                caller, receipt.brokerName(), receipt.topic(), new ChangeInvisibleTime(receipt.ack(), millis, false));
    }

    Renewals renewals() {
        return renewals;
    }

    void heard(Caller by) {
        caller = by.detached();
        heardNanos = core.clock().monotonicNanos();
    }

    CompletableFuture<?> attach(Outlet outlet, Settings settings) {
        synchronized (this) {
            stream = outlet;
            language = ClientSettings.languageOf(settings);
            memberships = ClientSettings.memberships(settings, core.clock().wallMillis());
            settings.getPublishing().getTopicsList().forEach(topic -> addProducerGroup(topic.getName()));
        }
        return heartbeat();
    }

    synchronized void detach(Outlet outlet) {
        if (outlet.equals(stream)) {
            stream = null;
            graceNanos = RECONNECT_NANOS;
            heardNanos = core.clock().monotonicNanos();
        }
    }

    synchronized void forgetStream() {
        stream = null;
    }

    /** Returns whether it is new. */
    synchronized boolean addProducerGroup(String topic) {
        return producerGroups.size() < HeartBeatBody.MOST_GROUPS - 1 && producerGroups.add(topic);
    }

    /** Registers the client with the broker, or renews that. */
    CompletableFuture<?> heartbeat() {
        HeartBeatBody body;
        Language spoken;
        synchronized (this) {
            body = new HeartBeatBody(caller.clientId(), producerGroups, memberships, 0, false);
            spoken = language;
        }
        return brokers.local(this, caller.sign(HeartBeat.of(body)), spoken);
    }

    boolean isGone(long nowNanos) {
        return !open || (stream == null && nowNanos - heardNanos > graceNanos);
    }

    /** The client has responded to a command. */
    void responded(String nonce, TelemetryCommand response) {
        CompletableFuture<TelemetryCommand> waiting = pending.get(nonce);
        if (waiting != null) {
            waiting.complete(response);
        }
    }

    @Override
    public CompletableFuture<Void> notify(Request request) {
        if (!(request instanceof CheckTransactionState check)) {
            // Pop needs no rebalancing.
            return CompletableFuture.completedFuture(null);
        }
        MessageRecord half = Records.of(check.body()).get(0);
        String topic = Objects.requireNonNullElse(check.topic(), half.topic());
        Handles.Transaction transaction =
                new Handles.Transaction(brokers.ownName(), check.queueOffset(), check.physicalOffset());
        return send(TelemetryCommand.newBuilder()
                        .setRecoverOrphanedTransactionCommand(RecoverOrphanedTransactionCommand.newBuilder()
                                .setMessage(OutgoingMessages.of(
                                        half,
                                        Resource.newBuilder().setName(topic).build()))
                                .setTransactionId(transaction.text(topic))))
                ? CompletableFuture.completedFuture(null)
                : unreachable();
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
            command.getVerifyMessageCommandBuilder().setNonce(nonce).setMessage(OutgoingMessages.of(record, topic));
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
        Outlet outlet = stream;
        return outlet != null && outlet.send(command.setStatus(Statuses.OK).build());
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

    /** Ends the stream and the registration. The messages of a push consumer are released by {@link ClientSessions}. */
    @Override
    public void close() {
        open = false;
        Outlet outlet = stream;
        if (outlet != null) {
            outlet.end();
        }
        core.closed(this);
    }
}
