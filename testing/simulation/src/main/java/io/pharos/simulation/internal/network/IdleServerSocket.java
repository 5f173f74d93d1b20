package io.pharos.simulation.internal.network;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.concurrent.CompletableFuture;

/** Replaces a blocking server socket, which Pharos opens only for Apache RocketMQ's slaves. Nobody connects to it. */
public final class IdleServerSocket extends ServerSocket {
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /** Opens no real socket. */
    public IdleServerSocket() throws IOException {}

    @Override
    public void setReuseAddress(boolean on) {}

    @Override
    public void bind(SocketAddress address, int backlog) {}

    @Override
    public Socket accept() throws SocketException {
        closed.join();
        throw new SocketException("Socket closed");
    }

    @Override
    public boolean isClosed() {
        return closed.isDone();
    }

    @Override
    public void close() {
        closed.complete(true);
    }
}
