package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SubscriptionEntry;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.ServerCall;
import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.protocol.extension.GrpcCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Telemetry call: settings from the client, commands to it, and their results. */
final class TelemetryStream extends ServerCall.Listener<byte[]> implements ClientSession.Outlet {
    private static final Duration FIRST_REPEAT = Duration.ofMillis(100);
    private static final Duration LAST_REPEAT = Duration.ofSeconds(30);
    private static final RequestParser<TelemetryCommand> PARSER =
            new RequestParser<>(MessagingServiceGrpc.getTelemetryMethod());

    private final ApiCall<TelemetryCommand> call;
    private final BrokerCore core;
    private final Brokers brokers;
    private final ClientSessions sessions;
    private final Statuses statuses;
    private volatile Scheduler.@Nullable Cancellation repeating;
    private volatile @Nullable ClientSession session;
    private Scheduler.Cancellation policyWatch = () -> {};
    private boolean isDetached;

    TelemetryStream(
            ApiCall<TelemetryCommand> call,
            BrokerCore core,
            Brokers brokers,
            ClientSessions sessions,
            Statuses statuses) {
        this.brokers = brokers;
        this.call = call;
        this.core = core;
        this.sessions = sessions;
        this.statuses = statuses;
    }

    /** Joins the caller's session. The settings may follow much later: the Python SDK writes them after 5 minutes. */
    TelemetryStream open() {
        try {
            call.caller().admit(core);
            ClientSession unused = join();
            call.memory().drained();
            call.requestMessage();
        } catch (RuntimeException failure) {
            refuse(statuses.of(failure));
        }
        return this;
    }

    private ClientSession join() {
        ClientSession joined = sessions.of(call.caller());
        session = joined;
        joined.attach(this);
        return joined;
    }

    @Override
    public void onMessage(byte[] bytes) {
        if (call.isEnded()) {
            return;
        }
        try {
            call.caller().admit(core);
            TelemetryCommand command = PARSER.parse(bytes);
            ClientSession known = session;
            if (command.hasSettings()) {
                Settings settings = command.getSettings();
                CompletableFuture<?> unused = brokers.admit(call.caller(), callOf(settings))
                        .thenCompose(admitted -> onSettings(settings))
                        .whenComplete((done, failure) -> {
                            if (failure == null) {
                                requestNext();
                            } else {
                                refuse(statuses.of(failure));
                            }
                        });
                return;
            }
            if (known != null) {
                known.responded(
                        command.hasThreadStackTrace()
                                ? command.getThreadStackTrace().getNonce()
                                : command.getVerifyMessageResult().getNonce(),
                        command);
            }
        } catch (RuntimeException failure) {
            refuse(statuses.of(failure));
            return;
        }
        requestNext();
    }

    private static GrpcCall callOf(Settings settings) {
        Stream<Resource> topics = Stream.concat(
                settings.getPublishing().getTopicsList().stream(),
                settings.getSubscription().getSubscriptionsList().stream().map(SubscriptionEntry::getTopic));
        return GrpcCall.of(
                settings.getSubscription().getGroup().getName(),
                topics.map(Resource::getName).toList());
    }

    private void requestNext() {
        if (call.isReady()) {
            call.memory().drained();
        }
        call.requestMessage();
    }

    private CompletableFuture<Void> onSettings(Settings sent) {
        Settings completed = SdkSettings.complete(sent, sdkOf(sent), core);
        ClientSession joined = join();
        new Entrance(core, brokers).sentSettings(call.caller(), sent);
        sessions.reserveSettings(joined, sent);
        // Heartbeat calls report a registration that fails.
        CompletableFuture<?> unused = joined.apply(sent);
        return joined.joinBroadcast().thenRun(() -> respond(sent, completed));
    }

    private Sdk sdkOf(Settings sent) {
        return Sdk.of(sent.getUserAgent()).orElse(call.caller().sdk());
    }

    private synchronized void watchPolicy(Settings completed, Sdk sdk) {
        policyWatch.cancel();
        if (!isDetached) {
            policyWatch = RetryPolicyWatch.start(core, completed, sdk, this::sendChanged);
        }
    }

    /** A repetition of the earlier settings would undo the change. */
    private boolean sendChanged(Settings settings) {
        Scheduler.Cancellation earlier = repeating;
        if (earlier != null) {
            earlier.cancel();
        }
        return send(command(settings));
    }

    private void respond(Settings sent, Settings completed) {
        if (!send(command(completed))) {
            throw new ApiException(Code.TOO_MANY_REQUESTS, "the client does not read its telemetry stream");
        }
        watchPolicy(completed, sdkOf(sent));
        Scheduler.Cancellation earlier = repeating;
        if (earlier != null) {
            earlier.cancel();
        } else if (Sdk.of(sent.getUserAgent()).has(Sdk.Bug.MISSES_EARLY_SETTINGS)) {
            repeat(command(SdkSettings.serverPart(completed)), FIRST_REPEAT);
        }
    }

    private static TelemetryCommand command(Settings settings) {
        return TelemetryCommand.newBuilder()
                .setStatus(Statuses.OK)
                .setSettings(settings)
                .build();
    }

    /** Another broker may serve the client's routes, so the settings are repeated at growing intervals. */
    private void repeat(TelemetryCommand settings, Duration delay) {
        repeating = core.timer().schedule(delay, () -> {
            if (send(settings) && delay.multipliedBy(2).compareTo(LAST_REPEAT) <= 0) {
                repeat(settings, delay.multipliedBy(2));
            }
        });
    }

    private void refuse(Status status) {
        call.send(TelemetryCommand.newBuilder().setStatus(status).build());
        io.grpc.Status end = switch (status.getCode()) {
            case UNAUTHORIZED -> io.grpc.Status.UNAUTHENTICATED;
            case TOO_MANY_REQUESTS -> io.grpc.Status.RESOURCE_EXHAUSTED;
            default -> io.grpc.Status.INVALID_ARGUMENT;
        };
        call.end(end.withDescription(status.getMessage()));
        detach();
    }

    @Override
    public boolean send(TelemetryCommand command) {
        if (!call.isReady() || call.isEnded()) {
            return false;
        }
        call.memory().drained();
        call.send(command);
        return true;
    }

    @Override
    public void end() {
        call.end(io.grpc.Status.OK);
    }

    @Override
    public void onHalfClose() {
        end();
        detach();
    }

    @Override
    public void onCancel() {
        detach();
    }

    @Override
    public void onComplete() {
        detach();
    }

    private void detach() {
        synchronized (this) {
            isDetached = true;
            policyWatch.cancel();
        }
        ClientSession known = session;
        if (known != null) {
            known.detach(this);
        }
    }
}
