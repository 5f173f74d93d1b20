package io.pharos.grpc.internal;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.ServerCall;
import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.internal.BrokerCore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The Telemetry call: settings from the client, commands to it, and their results. */
final class TelemetryStream extends ServerCall.Listener<byte[]> implements ClientSession.Outlet {
    private static final Duration SETTINGS_TIMEOUT = Duration.ofSeconds(10);
    private static final RequestParser<TelemetryCommand> PARSER =
            new RequestParser<>(MessagingServiceGrpc.getTelemetryMethod());

    private final ApiCall<TelemetryCommand> call;
    private final BrokerCore core;
    private final ClientSessions sessions;
    private final Statuses statuses;
    private final Scheduler.Cancellation timeout;
    private volatile @Nullable ClientSession session;

    TelemetryStream(ApiCall<TelemetryCommand> call, BrokerCore core, ClientSessions sessions, Statuses statuses) {
        this.call = call;
        this.core = core;
        this.sessions = sessions;
        this.statuses = statuses;
        timeout = core.timer()
                .schedule(
                        SETTINGS_TIMEOUT,
                        () -> refuse(Statuses.of(
                                Code.UNRECOGNIZED_CLIENT_TYPE,
                                "no settings arrived within " + SETTINGS_TIMEOUT.toSeconds() + " s; send them first")));
        call.requestMessage();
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
                onSettings(command.getSettings());
            } else if (known != null) {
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
        if (call.isReady()) {
            call.memory().drained();
        }
        call.requestMessage();
    }

    private void onSettings(Settings sent) {
        Settings completed = ClientSettings.complete(sent, core);
        timeout.cancel();
        ClientSession joined = sessions.of(call.caller());
        sessions.reserveSettings(joined, sent);
        session = joined;
        // Heartbeat calls report a registration that fails.
        CompletableFuture<?> unused = joined.attach(this, sent);
        if (!send(TelemetryCommand.newBuilder()
                .setStatus(Statuses.OK)
                .setSettings(completed)
                .build())) {
            throw new ApiException(Code.TOO_MANY_REQUESTS, "the client does not read its telemetry stream");
        }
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
        timeout.cancel();
        ClientSession known = session;
        if (known != null) {
            known.detach(this);
        }
    }
}
