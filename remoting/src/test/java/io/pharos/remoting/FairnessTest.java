package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.SerializeType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A connection with large responses shares its event loop with the others. */
@Timeout(180)
class FairnessTest {
    private static final int LARGE_REQUESTS = 8;
    private static final int RESPONSE_BYTES = 128 * 1024;

    private final EventLoop scheduler = new EventLoop("test");
    private final BlockingQueue<Integer> served = new LinkedBlockingQueue<>();
    private volatile Step duringFirstLarge = () -> {};
    private final RemotingServer server = start();

    private interface Step {
        void run() throws IOException;
    }

    FairnessTest() throws IOException {}

    @AfterEach
    void close() {
        server.close();
        scheduler.close();
    }

    @Test
    void smallRequestOvertakesTheLargeOnesOfAnotherConnection() throws Exception {
        try (Raw reader = new Raw(server.port());
                Raw sender = new Raw(server.port())) {
            sender.send(Raw.echo(1));
            sender.read();
            served.clear();
            duringFirstLarge = () -> sender.send(Raw.echo(2));

            reader.send(largeRequests());

            for (int opaque = 0; opaque < LARGE_REQUESTS; opaque++) {
                assertThat(reader.read().opaque()).isEqualTo(opaque);
            }
            assertThat(sender.read().opaque()).isEqualTo(2);
            assertThat(new ArrayList<>(served).indexOf(Ping.ECHO)).isBetween(1, 2);
        }
    }

    @Test
    void oneWayRequestBehindLargeOnesIsServedAfterItsSenderHasClosed() throws Exception {
        try (Raw reader = new Raw(server.port())) {
            duringFirstLarge = reader::hangUp;
            Command oneWay = Command.oneWay(Ping.ECHO, LARGE_REQUESTS, ExtFields.of("name", "last"), Command.NO_BODY);

            reader.send(Raw.join(largeRequests(), FrameCodec.encode(oneWay, SerializeType.JSON)));

            List<Integer> codes = new ArrayList<>();
            while (!codes.contains(Ping.ECHO)) {
                codes.add(served.take());
            }
            assertThat(codes).startsWith(Ping.BIG).endsWith(Ping.ECHO);
        }
    }

    private static byte[] largeRequests() {
        return Raw.join(IntStream.range(0, LARGE_REQUESTS)
                .mapToObj(opaque -> Raw.request(Ping.BIG, opaque, 0, 0, SerializeType.JSON))
                .toArray(byte[][]::new));
    }

    private RemotingServer start() throws IOException {
        RequestTable table = RequestTable.builder()
                .onEventLoop(Ping.specOf(Ping.BIG), Handler.answering((ping, exchange) -> large()))
                .onEventLoop(Ping.specOf(Ping.ECHO), Handler.answering((ping, exchange) -> {
                    served.add(Ping.ECHO);
                    return Reply.OK;
                }))
                .build();
        RemotingServerConfig config = RemotingServerConfig.builder()
                .bindAddress("127.0.0.1")
                .eventLoopThreads(1)
                .build();
        return RemotingServer.builder(config, table, Clock.system(), scheduler).start();
    }

    private Reply large() {
        Step step = duringFirstLarge;
        duringFirstLarge = () -> {};
        try {
            step.run();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        served.add(Ping.BIG);
        return new Reply(0, null, ExtFields.of("name", "large"), ByteBuffer.allocate(RESPONSE_BYTES));
    }
}
