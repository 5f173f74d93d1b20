package io.pharos.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.pharos.broker.frontend.bridge.BrokerCore;
import java.util.Objects;

/** The server's side of one call. Thread-safe; nothing is sent after it has ended. */
final class ApiCall<R> {
    private final ServerCall<byte[], R> call;
    private final Caller caller;
    private final CallMemory memory;
    private boolean started;
    private boolean ended;

    /** To be created when the call starts, in its context. */
    ApiCall(ServerCall<byte[], R> call, Metadata headers, BrokerCore core) {
        this.call = call;
        PeerConnection connection = Objects.requireNonNull(call.getAttributes().get(PeerConnection.KEY));
        caller = new Caller(connection, headers, core);
        memory = CallMemory.KEY.get();
        memory.start(connection, this::end);
    }

    Caller caller() {
        return caller;
    }

    CallMemory memory() {
        return memory;
    }

    /** Whether all that was sent has left the server's buffers, or nearly so. */
    boolean isReady() {
        return call.isReady() && !call.isCancelled();
    }

    void requestMessage() {
        call.request(1);
    }

    synchronized boolean isEnded() {
        return ended;
    }

    synchronized void send(R response) {
        if (ended) {
            return;
        }
        if (!started) {
            started = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
    }

    synchronized void end(Status status) {
        if (!ended) {
            ended = true;
            caller.close();
            call.close(status, new Metadata());
        }
    }
}
