package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.remoting.access.AddressList;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Additional loopback addresses stand in for the external addresses of a host. */
class ThisHostTest {
    private static final AddressList LOOPBACK = AddressList.parse("127.0.0.1");
    private static final RemotingServerConfig CONFIG =
            RemotingServerConfig.builder().bindAddress("127.0.0.2").build();

    @Test
    void hostsOwnExternalAddressCountsAsLoopback() throws Exception {
        assertThat(isLoopbackFrom("127.0.0.2")).isTrue();
        assertThat(isLoopbackFrom("127.0.0.3")).isFalse();
    }

    private static boolean isLoopbackFrom(String source) throws IOException, InterruptedException {
        BlockingQueue<Connection> opened = new LinkedBlockingQueue<>();
        ConnectionListener listener = new ConnectionListener() {
            @Override
            public void opened(Connection connection) {
                opened.add(connection);
            }

            @Override
            public void closed(Connection connection, CloseCause cause) {
                // The test ends when the connection closes.
            }
        };
        try (EventLoop timer = new EventLoop("timer");
                RemotingServer server = RemotingServer.builder(
                                CONFIG, RequestTable.builder().build(), Clock.system(), timer)
                        .listener(listener)
                        .start();
                Socket socket = new Socket(
                        InetAddress.getByName("127.0.0.2"), server.port(), InetAddress.getByName(source), 0)) {
            // The peer is known only after the first bytes, because they could be a PROXY header.
            socket.getOutputStream().write(new byte[] {0, 0, 0, 100});
            Connection connection = opened.poll(60, TimeUnit.SECONDS);
            assertThat(connection).isNotNull();
            return connection != null && connection.comesFrom(LOOPBACK);
        }
    }
}
