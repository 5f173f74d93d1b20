package io.pharos.simulation.internal.network;

import io.pharos.simulation.internal.runtime.SimulatedProcess;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A listening port of a simulated process. It never blocks. */
final class ListeningChannel extends ServerSocketChannel implements Selectable {
    private final SimulatedProcess process;
    private final Options options = new Options();
    private final Queue<TcpChannel> backlog = new ArrayDeque<>();
    private @Nullable InetSocketAddress local;
    private @Nullable SimulatedSelector selector;

    ListeningChannel(SelectorProvider provider, SimulatedProcess process) {
        super(provider);
        this.process = process;
        process.own(this::implCloseSelectableChannel, this::isOpen);
    }

    @Override
    public ServerSocketChannel bind(SocketAddress address, int backlogSize) throws IOException {
        InetSocketAddress wanted = (InetSocketAddress) address;
        InetAddress own = process.machine().address();
        InetAddress host = wanted.getAddress();
        if (!host.isAnyLocalAddress() && !host.isLoopbackAddress() && !host.equals(own)) {
            throw new BindException("Cannot assign requested address");
        }
        int port = wanted.getPort() == 0 ? Network.get().ephemeralPort() : wanted.getPort();
        Network.get().listen(new InetSocketAddress(own, port), this);
        local = new InetSocketAddress(host, port);
        return this;
    }

    /** Completes the server's side of a handshake, as the operating system does without the process. */
    TcpChannel enqueue() {
        TcpChannel channel = new TcpChannel(provider(), process);
        backlog.add(channel);
        if (selector != null) {
            selector.channelChanged();
        }
        return channel;
    }

    @Override
    public @Nullable SocketChannel accept() {
        return backlog.poll();
    }

    @Override
    public int readyOperations() {
        return backlog.isEmpty() ? 0 : SelectionKey.OP_ACCEPT;
    }

    @Override
    public void notifyOnChange(SimulatedSelector selector) {
        this.selector = selector;
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() {
        return local;
    }

    @Override
    public <T> ServerSocketChannel setOption(SocketOption<T> name, T value) {
        options.set(name, value);
        return this;
    }

    @Override
    public <T> @Nullable T getOption(SocketOption<T> name) {
        return options.get(name);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return Options.supported();
    }

    @Override
    public ServerSocket socket() {
        return SocketViews.of(this);
    }

    @Override
    protected void implCloseSelectableChannel() {
        if (local != null) {
            Network.get().stopListening(new InetSocketAddress(process.machine().address(), local.getPort()), this);
        }
        backlog.forEach(TcpChannel::implCloseSelectableChannel);
        backlog.clear();
    }

    @Override
    protected void implConfigureBlocking(boolean block) {}
}
