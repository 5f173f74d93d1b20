package io.pharos.testcluster;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends single requests to any server, and returns its responses whatever their code. */
public final class RawClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final EventLoop timer = new EventLoop("test-timer");
    private final RemotingClient client;

    public RawClient() throws IOException {
        client = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);
    }

    public CompletableFuture<Command> call(String address, Request request) {
        return client.call(address, request, TIMEOUT);
    }

    public void oneWay(String address, Request request) {
        client.notify(address, request).join();
    }

    @Override
    public void close() {
        client.close();
        timer.close();
    }
}
