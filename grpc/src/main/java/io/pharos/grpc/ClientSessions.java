package io.pharos.grpc;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.NotifyClientTerminationResponse;
import apache.rocketmq.v2.Settings;
import io.pharos.base.Scheduler;
import io.pharos.broker.core.memory.CreationRequests;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.bridge.Renewals;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The gRPC clients of a broker, by client id. Thread-safe. */
final class ClientSessions {
    private static final Duration SCAN_PERIOD = Duration.ofSeconds(1);
    private static final int HEAP_PER_SESSION = 16_384;
    private static final int HEAP_PER_RENEWAL = 2_048;
    private static final int RETAINED_PER_SESSION = 5_000;
    private static final int RETAINED_PER_RENEWAL = 500;

    /** A parsed list of short tags takes many times its encoded size. */
    private static final int HEAP_PER_SETTINGS_BYTE = 64;

    private final BrokerCore core;
    private final Brokers brokers;
    private final MemoryAccount memory;
    private final TableLimit limit;
    private final OwnerCounts byOwner = new OwnerCounts();
    private final Map<ClientSession, String> owners = new ConcurrentHashMap<>();
    private final long maxRenewals;
    private final Map<String, ClientSession> sessions = new ConcurrentHashMap<>();
    private final AtomicInteger renewals = new AtomicInteger();
    private final Scheduler.Cancellation scanning;
    private long scans;
    private final CheckRelay relay;
    private final Scheduler.Cancellation relaying;
    private final Map<ClientSession, Integer> settingsBytes = new ConcurrentHashMap<>();
    private final TableLimit renewalLimit;
    private final TableLimit settingsLimit;
    private volatile long freeSettingsBytes;

    ClientSessions(BrokerCore core, Brokers brokers, long heapBytes) {
        this.core = core;
        this.brokers = brokers;
        memory = core.memory()
                .open("grpc_clients", MemoryBudget.Kind.TRANSIENT, 1)
                .countBy(() ->
                        (long) sessions.size() * RETAINED_PER_SESSION + (long) renewals.get() * RETAINED_PER_RENEWAL);
        limit = memory.report(new TableLimit(
                new TableLimit.Description("grpc_clients", "gRPC clients", "share clients, or raise PHAROS_HEAP"),
                () -> heapBytes / HEAP_PER_SESSION,
                sessions::size,
                "owner",
                byOwner));
        maxRenewals = heapBytes / HEAP_PER_RENEWAL;
        long maxSettingsBytes = heapBytes / HEAP_PER_SETTINGS_BYTE;
        freeSettingsBytes = maxSettingsBytes;
        renewalLimit = memory.report(new TableLimit(
                new TableLimit.Description(
                        "grpc_held",
                        "messages that gRPC push consumers hold",
                        "acknowledge them, or raise PHAROS_HEAP"),
                () -> maxRenewals,
                renewals::get,
                "owner",
                sumByOwner(session -> session.renewals().size())));
        settingsLimit = memory.report(new TableLimit(
                new TableLimit.Description(
                        "grpc_settings",
                        "bytes of the topics and filters of gRPC clients",
                        "use shorter filters, or raise PHAROS_HEAP"),
                () -> maxSettingsBytes,
                () -> maxSettingsBytes - freeSettingsBytes,
                "owner",
                sumByOwner(session -> settingsBytes.getOrDefault(session, 0))));
        scanning = core.timer().every(SCAN_PERIOD, this::scan);
        relay = new CheckRelay(core);
        relaying = core.timer().every(CheckRelay.REFRESH_PERIOD, () -> relay.refresh(sessions.values()));
        core.metrics().gauge("pharos_grpc_clients", "Client ids with a gRPC session.", sessions::size);
    }

    /** Each lookup visits all sessions, which happens only at a limit. */
    private Owners sumByOwner(ToLongFunction<ClientSession> amount) {
        return Owners.of(
                byOwner::names,
                owner -> owners.entrySet().stream()
                        .filter(entry -> entry.getValue().equals(owner))
                        .mapToLong(entry -> amount.applyAsLong(entry.getKey()))
                        .sum());
    }

    /** Many clients of one owner can fill a table, so a reserve stays for the owners that hold little. */
    private boolean hasReserveFor(ClientSession session, TableLimit table, long more) {
        return table.hasReserveFor(table.usedBy(ownerOf(session)), more);
    }

    private String ownerOf(ClientSession session) {
        return owners.getOrDefault(session, "");
    }

    /** The caller's session, which is created if necessary. */
    ClientSession of(Caller caller) {
        ClientSession session = sessions.get(caller.sessionKey());
        if (session != null && !session.isOpen()) {
            end(caller.sessionKey(), session);
            session = null;
        }
        if (session == null) {
            Credential user = caller.credential();
            String owner = CreationRequests.ownerOf(user == null ? null : user.accessKey(), caller.host());
            try {
                limit.require(owner, 1, ResponseCode.SYSTEM_BUSY);
            } catch (RequestFailed full) {
                throw new ApiException(Code.TOO_MANY_REQUESTS, full.remark());
            }
            requireMemory(RETAINED_PER_SESSION, "no further gRPC client is served");
            session = sessions.computeIfAbsent(caller.sessionKey(), id -> {
                ClientSession created = new ClientSession(core, brokers, caller, renewals);
                owners.put(created, owner);
                byOwner.add(owner, 1);
                return created;
            });
        }
        session.heard(caller);
        return session;
    }

    /** A session keeps its topics and filters until it ends. They may take no more than remains for all others. */
    synchronized void reserveSettings(ClientSession session, Settings settings) {
        int bytes = settings.getSubscription().getSerializedSize()
                + settings.getPublishing().getSerializedSize();
        long available = freeSettingsBytes + settingsBytes.getOrDefault(session, 0);
        if (bytes > available / 2 && !hasReserveFor(session, settingsLimit, bytes)) {
            throw new ApiException(
                    Code.TOO_MANY_REQUESTS,
                    "the client's topics and filters have " + bytes + " bytes, and the broker has capacity for "
                            + Math.max(0, available / 2) + " (" + settingsLimit.holding(ownerOf(session)) + "); "
                            + settingsLimit.remedy());
        }
        if (session.isOpen()) {
            settingsBytes.put(session, bytes);
            freeSettingsBytes = available - bytes;
        }
    }

    private synchronized void releaseSettings(ClientSession session) {
        long free = freeSettingsBytes + Objects.requireNonNullElse(settingsBytes.remove(session), 0);
        freeSettingsBytes = free;
    }

    /** A consumer may hold no more messages than remain for all others. */
    ClientSession pushConsumerOf(Caller caller) {
        requireRunning(caller, ClientSession::isMember);
        ClientSession session = of(caller);
        session.identify(ClientType.PUSH_CONSUMER);
        Renewals own = session.renewals();
        if (own.size() >= maxRenewals - renewals.get() && !hasReserveFor(session, renewalLimit, 1)) {
            throw new ApiException(
                    Code.TOO_MANY_REQUESTS,
                    "this push consumer holds " + own.size() + " messages, which is its limit ("
                            + renewalLimit.holding(ownerOf(session)) + "); acknowledge them first");
        }
        requireMemory(RETAINED_PER_RENEWAL, "no further message is renewed");
        return session;
    }

    /** A push consumer that has shut down fails every message, and may still send its settings, but never a heartbeat. */
    void requireHeartbeat(Caller caller) {
        requireRunning(caller, ClientSession::hasSentHeartbeat);
    }

    /** Refuses a push consumer that has shut down. One that runs repeats its call, and passes after its next heartbeat. */
    private void requireRunning(Caller caller, Predicate<ClientSession> proof) {
        if (caller.sdk().has(Sdk.Bug.RECEIVES_AFTER_SHUTDOWN)) {
            ClientSession session = find(caller);
            if (session == null
                    || !proof.test(session)
                    || session.isAbandoned(core.clock().monotonicNanos())) {
                throw new ApiException(
                        Code.PRECONDITION_FAILED,
                        "this consumer has stopped, or has sent no heartbeat to this broker yet; send one, and try again");
            }
        }
    }

    private void requireMemory(int bytes, String refused) {
        try {
            memory.require(bytes, ResponseCode.SYSTEM_BUSY, refused);
        } catch (RequestFailed full) {
            throw new ApiException(Code.TOO_MANY_REQUESTS, full.remark());
        }
    }

    /** Null if the caller has no session. */
    @Nullable
    ClientSession find(Caller caller) {
        return sessions.get(caller.sessionKey());
    }

    void stopRenewing(Caller caller, String handle) {
        ClientSession session = sessions.get(caller.sessionKey());
        if (session != null) {
            session.renewals().remove(handle);
        }
    }

    /** The request timeout of the caller's settings; 0 if it is unknown. */
    long requestTimeoutMillis(Caller caller) {
        ClientSession session = sessions.get(caller.sessionKey());
        return session == null ? 0 : session.requestTimeoutMillis();
    }

    /** A heartbeat without settings, as after a restart of the broker, succeeds too, and brings its group online. */
    CompletableFuture<HeartbeatResponse> heartbeat(HeartbeatRequest request, Caller caller) {
        if (request.getClientType() != ClientType.PRODUCER
                && !request.getGroup().getName().isEmpty()) {
            String group = Resources.group(request.getGroup());
            ClientSession consumer = of(caller);
            consumer.identify(request.getClientType());
            consumer.joinGroup(group);
        }
        ClientSession session = sessions.get(caller.sessionKey());
        CompletableFuture<?> registered = CompletableFuture.completedFuture(null);
        if (session != null) {
            session.heard(caller);
            session.sentHeartbeat();
            registered = session.heartbeat();
        }
        return registered.thenApply(
                done -> HeartbeatResponse.newBuilder().setStatus(Statuses.OK).build());
    }

    CompletableFuture<NotifyClientTerminationResponse> terminate(Caller caller) {
        ClientSession session = sessions.get(caller.sessionKey());
        if (session != null) {
            // The client ends its stream itself; it would reopen one that the server ends.
            session.forgetStreams();
            session.renewals().close(caller.sdk().has(Sdk.Bug.WORKS_AFTER_TERMINATION), core::group);
            end(caller.sessionKey(), session);
        }
        return CompletableFuture.completedFuture(NotifyClientTerminationResponse.newBuilder()
                .setStatus(Statuses.OK)
                .build());
    }

    private void scan() {
        long now = core.clock().monotonicNanos();
        long scan = scans++;
        MovedClients moved = new MovedClients(core.cluster(), core.config().address());
        sessions.forEach((id, session) -> {
            if (!session.isOpen()) {
                end(id, session);
            } else if (session.hasLeft(now)) {
                session.renewals()
                        .releaseUnless(topics -> brokers.isProxy()
                                ? moved.contains(session.clientId(), topics)
                                : CompletableFuture.completedFuture(false));
                end(id, session);
            } else if (session.isAbandoned(now)
                    && (!session.hasSentHeartbeat() || session.renewals().size() == 0)) {
                // One that has run and holds messages may only be blocked in its listener.
                session.renewals().releaseAll();
                session.unregister();
            } else {
                session.renewals().renewDue();
                if ((scan + session.id()) % BroadcastJoins.REFRESH_PERIOD.dividedBy(SCAN_PERIOD) == 0) {
                    session.refreshBroadcast();
                }
            }
        });
    }

    /** A client that has not left may still work on its messages, so they stay invisible until their lease expires. */
    private void end(String id, ClientSession session) {
        if (sessions.remove(id, session)) {
            byOwner.add(Objects.requireNonNull(owners.remove(session)), -1);
            session.close();
            releaseSettings(session);
            session.renewals().removeAll();
        }
    }

    /** Ends all streams. Messages stay with their consumers, which can acknowledge them after a restart. */
    void close() {
        scanning.cancel();
        relaying.cancel();
        relay.close();
        sessions.values().forEach(ClientSession::close);
    }
}
