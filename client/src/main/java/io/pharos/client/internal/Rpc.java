package io.pharos.client.internal;

import io.pharos.client.error.BrokerException;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The broker connections of one producer or consumer. Thread-safe; calls never block. */
public interface Rpc extends AutoCloseable {
    /** Completes with the response whatever its code, or fails when none arrives. */
    CompletableFuture<Command> call(String address, Request request, Duration timeout);

    /** As {@link #call}, but an error code fails with {@link BrokerException}. */
    default CompletableFuture<Command> callChecked(String address, Request request, Duration timeout) {
        return call(address, request, timeout).thenApply(response -> checked(address, response));
    }

    /** Runs a short task on the thread that writes the requests, where a call needs no further thread switch. */
    default void onNetworkThread(Runnable task) {
        task.run();
    }

    static Command checked(String address, Command response) {
        if (response.code() != ResponseCode.SUCCESS) {
            throw new BrokerException(address, response.code(), response.remark());
        }
        return response;
    }

    @Override
    void close();

    /** Creates a set of connections. */
    @FunctionalInterface
    interface Factory {
        /**
         * Opens no connection before the first call.
         *
         * @param handlers serve the requests that brokers send
         * @param onDisconnect receives the address of each lost connection
         */
        Rpc open(String name, RequestTable handlers, Consumer<String> onDisconnect);
    }
}
