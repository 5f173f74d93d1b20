package io.pharos.simulation.internal.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** The socket objects through which Netty reads a channel's addresses and sets its options. */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // They have no state of their own.
final class SocketViews {
    private static final int BUFFER_BYTES = 64 * 1024;

    private SocketViews() {}

    static Socket of(TcpChannel channel) {
        return new Connected(channel);
    }

    static ServerSocket of(ListeningChannel channel) {
        try {
            return new Listening(channel);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static final class Connected extends Socket {
        private final TcpChannel channel;

        Connected(TcpChannel channel) {
            this.channel = channel;
        }

        @Override
        public @Nullable SocketAddress getLocalSocketAddress() {
            return channel.getLocalAddress();
        }

        @Override
        public @Nullable SocketAddress getRemoteSocketAddress() {
            return channel.getRemoteAddress();
        }

        @Override
        public boolean isOutputShutdown() {
            return channel.isOutputShutdown();
        }

        @Override
        public int getSendBufferSize() {
            return BUFFER_BYTES;
        }

        @Override
        public int getSoLinger() {
            return -1;
        }

        @Override
        public void setSendBufferSize(int size) {}

        @Override
        public void setReceiveBufferSize(int size) {}

        @Override
        public void setTcpNoDelay(boolean on) {}

        @Override
        public void setKeepAlive(boolean on) {}

        @Override
        public void setReuseAddress(boolean on) {}

        @Override
        public void setSoLinger(boolean on, int linger) {}
    }

    private static final class Listening extends ServerSocket {
        private final ListeningChannel channel;

        Listening(ListeningChannel channel) throws IOException {
            this.channel = channel;
        }

        @Override
        public boolean isBound() {
            return channel.getLocalAddress() != null;
        }

        @Override
        public @Nullable SocketAddress getLocalSocketAddress() {
            return channel.getLocalAddress();
        }

        @Override
        public void setReuseAddress(boolean on) {}

        @Override
        public void setReceiveBufferSize(int size) {}
    }
}
