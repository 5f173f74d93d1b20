package io.pharos.remoting;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ThreadFactory;

/**
 * How sockets are polled: epoll where its native library loads, else the JDK's selector. Applications bring their own
 * Netty, so this module uses only what 4.1 and 4.2 have in common.
 */
@SuppressWarnings("deprecation") // Netty 4.1 lacks the replacement, MultiThreadIoEventLoopGroup.
enum Transport {
    EPOLL(EpollServerSocketChannel.class, EpollSocketChannel.class),
    NIO(NioServerSocketChannel.class, NioSocketChannel.class);

    private final Class<? extends ServerChannel> server;
    private final Class<? extends SocketChannel> client;

    Transport(Class<? extends ServerChannel> server, Class<? extends SocketChannel> client) {
        this.server = server;
        this.client = client;
    }

    static Transport best() {
        return Epoll.isAvailable() ? EPOLL : NIO;
    }

    EventLoopGroup newGroup(String name, int threads) {
        ThreadFactory factory = new DefaultThreadFactory(name, true);
        // In one expression, the verifier would load the common superclass of both, which Netty 4.1 lacks.
        if (this == EPOLL) {
            return new EpollEventLoopGroup(threads, factory);
        }
        return new NioEventLoopGroup(threads, factory);
    }

    Class<? extends ServerChannel> serverChannel() {
        return server;
    }

    Class<? extends SocketChannel> clientChannel() {
        return client;
    }
}
