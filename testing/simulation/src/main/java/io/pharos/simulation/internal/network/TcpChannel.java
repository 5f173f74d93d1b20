package io.pharos.simulation.internal.network;

import static java.util.Objects.requireNonNull;

import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.simulation.internal.runtime.Simulator;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a simulated TCP connection. It never blocks. */
final class TcpChannel extends SocketChannel implements Selectable {
    /** How many bytes may be on their way or unread. */
    private static final int WINDOW_BYTES = 1 << 20;

    private final Network network = Network.get();
    private final SimulatedProcess process;
    private final Options options = new Options();
    private final Socket view = SocketViews.of(this);
    private final Queue<ByteBuffer> received = new ArrayDeque<>();
    private @Nullable InetSocketAddress local;
    private @Nullable InetSocketAddress remote;
    private @Nullable TcpChannel peer;
    private @Nullable Wire wire;
    private @Nullable SimulatedSelector selector;
    private @Nullable String failure;
    private int unreadBytes;
    private boolean established;
    private boolean isFromLoopback;
    private boolean connected;
    private boolean endOfInput;
    private boolean endOfOutput;
    private boolean closed;

    TcpChannel(SelectorProvider provider, SimulatedProcess process) {
        super(provider);
        this.process = process;
        process.own(this::implCloseSelectableChannel, this::isOpen);
    }

    @Override
    public boolean connect(SocketAddress address) {
        InetSocketAddress target = (InetSocketAddress) address;
        if (isBlocking()) {
            throw new UnsupportedOperationException("the simulated network has no blocking channels");
        }
        if (target.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        InetAddress own = process.machine().address();
        InetAddress host = target.getAddress().isLoopbackAddress() ? own : target.getAddress();
        InetSocketAddress from = new InetSocketAddress(own, network.ephemeralPort());
        InetSocketAddress to = new InetSocketAddress(host, target.getPort());
        open(from, to).send(() -> arriveAt(from, to, target.getAddress().isLoopbackAddress()));
        return false;
    }

    private Wire open(InetSocketAddress from, InetSocketAddress to) {
        local = from;
        remote = to;
        network.opened(this);
        wire = new Wire(from.getAddress(), to.getAddress());
        return wire;
    }

    private void arriveAt(InetSocketAddress from, InetSocketAddress to, boolean isLoopback) {
        ListeningChannel listener = network.listener(to);
        if (closed) {
            return;
        }
        if (listener == null) {
            new Wire(to.getAddress(), from.getAddress()).send(() -> fail("Connection refused"));
            return;
        }
        TcpChannel accepted = listener.enqueue();
        peer = accepted;
        accepted.peer = this;
        accepted.established = true;
        accepted.connected = true;
        accepted.isFromLoopback = isLoopback;
        accepted.open(to, from).send(() -> {
            established = true;
            changed();
        });
    }

    @Override
    public boolean finishConnect() throws IOException {
        if (failure != null && !connected) {
            throw new ConnectException(failure);
        }
        connected = established;
        return connected;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (received.isEmpty()) {
            requireIntact();
            return endOfInput ? -1 : 0;
        }
        int count = 0;
        while (!received.isEmpty() && target.hasRemaining()) {
            count += copy(received.element(), target);
            if (!received.element().hasRemaining()) {
                received.remove();
            }
        }
        boolean wasFull = unreadBytes >= WINDOW_BYTES;
        unreadBytes -= count;
        if (wasFull) {
            requireNonNull(peer).changed();
        }
        return count;
    }

    private static int copy(ByteBuffer source, ByteBuffer target) {
        int count = Math.min(source.remaining(), target.remaining());
        target.put(target.position(), source, source.position(), count);
        target.position(target.position() + count);
        source.position(source.position() + count);
        return count;
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        for (int i = offset; i < offset + length; i++) {
            if (targets[i].hasRemaining()) {
                return read(targets[i]);
            }
        }
        return 0;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return (int) write(new ByteBuffer[] {source}, 0, 1);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        if (closed || endOfOutput) {
            throw new ClosedChannelException();
        }
        requireIntact();
        TcpChannel receiver = requireNonNull(peer);
        long wanted = 0;
        for (int i = offset; i < offset + length; i++) {
            wanted += sources[i].remaining();
        }
        int count = (int) Math.min(wanted, WINDOW_BYTES - receiver.unreadBytes);
        if (count > 0) {
            ByteBuffer packet = ByteBuffer.allocate(count);
            for (int i = offset; i < offset + length; i++) {
                copy(sources[i], packet);
            }
            receiver.unreadBytes += count;
            send(other -> other.receive(packet.flip()));
            process.wroteToSocket();
        }
        return count;
    }

    private void send(Consumer<TcpChannel> arrival) {
        TcpChannel receiver = peer;
        if (receiver != null) {
            requireNonNull(wire).send(() -> arrival.accept(receiver));
        }
    }

    private void receive(ByteBuffer packet) {
        if (closed || failure != null) {
            send(other -> other.fail("Connection reset"));
        } else {
            received.add(packet);
            changed();
        }
    }

    private void requireIntact() throws SocketException {
        if (failure != null) {
            throw new SocketException(failure);
        }
    }

    void fail(String cause) {
        if (failure == null) {
            failure = cause;
            changed();
        }
    }

    /** Fails the connection if its link stays cut for longer than its keep-alive options allow. */
    void watchKeepAlive() {
        long limit = options.deadPeerNanos();
        Long since = cutSince();
        if (limit > 0 && since != null) {
            var unused = Simulator.get()
                    .schedule(since + limit - Simulator.get().nanos(), () -> {
                        if (since.equals(cutSince())) {
                            fail("Connection timed out");
                        }
                    });
        }
    }

    private @Nullable Long cutSince() {
        return network.cutSince(
                requireNonNull(local).getAddress(), requireNonNull(remote).getAddress());
    }

    boolean touches(InetAddress host) {
        return requireNonNull(local).getAddress().equals(host)
                || requireNonNull(remote).getAddress().equals(host);
    }

    @Override
    public int readyOperations() {
        if (!connected) {
            return established || failure != null ? SelectionKey.OP_CONNECT : 0;
        }
        boolean readable = !received.isEmpty() || endOfInput || failure != null;
        boolean writable = failure != null || requireNonNull(peer).unreadBytes < WINDOW_BYTES;
        return (readable ? SelectionKey.OP_READ : 0) | (writable ? SelectionKey.OP_WRITE : 0);
    }

    @Override
    public void notifyOnChange(SimulatedSelector selector) {
        this.selector = selector;
    }

    private void changed() {
        if (selector != null && !closed) {
            selector.channelChanged();
        }
    }

    @Override
    public SocketChannel shutdownInput() {
        endOfInput = true;
        return this;
    }

    @Override
    public SocketChannel shutdownOutput() {
        if (!endOfOutput) {
            endOfOutput = true;
            send(other -> {
                other.endOfInput = true;
                other.changed();
            });
        }
        return this;
    }

    boolean isOutputShutdown() {
        return endOfOutput;
    }

    @Override
    protected void implCloseSelectableChannel() {
        closed = true;
        received.clear();
        network.closed(this);
        shutdownOutput();
    }

    @Override
    protected void implConfigureBlocking(boolean block) {}

    @Override
    public SocketChannel bind(@Nullable SocketAddress address) {
        // A machine has one address.
        return this;
    }

    @Override
    public boolean isConnected() {
        return connected && !closed;
    }

    @Override
    public boolean isConnectionPending() {
        return remote != null && !connected;
    }

    @Override
    public @Nullable InetSocketAddress getLocalAddress() {
        return local;
    }

    @Override
    public @Nullable InetSocketAddress getRemoteAddress() {
        if (isFromLoopback) {
            return new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), requireNonNull(remote).getPort());
        }
        return connected ? remote : null;
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> name, T value) {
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
    public Socket socket() {
        return view;
    }
}
