package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.testkit.TestPorts;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class StopTest {

    @Test
    void newPeersGetGoAwayAndOlderOnesAreServedDuringTheGracePeriod() throws Exception {
        try (Rig rig = new Rig();
                Raw raw = new Raw(rig.server.port())) {
            raw.send(Raw.echo(1));
            raw.read();
            CompletableFuture<Void> end = rig.server.stop(Duration.ofSeconds(5));
            raw.send(Raw.request(Ping.ECHO, 2, 476, 0, SerializeType.JSON));
            Command goAway = raw.read();
            assertThat(goAway.code()).isEqualTo(1500);
            assertThat(goAway.remark()).isEqualTo("please go away");
            raw.send(Raw.request(Ping.ECHO, 3, 475, 0, SerializeType.JSON));
            assertThat(raw.read().code()).isZero();
            assertThat(raw.isClosedByServer()).isTrue();
            raw.hangUp();
            end.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void secondPortIsServedUntilTheStopAndIsOptional() throws Exception {
        int free = TestPorts.reserve();
        try (Rig rig = new Rig()) {
            RemotingServer server = rig.another(free);
            RemotingServer without = rig.another(free);
            try (Raw raw = new Raw(free);
                    Raw first = new Raw(without.port())) {
                raw.send(Raw.echo(1));
                assertThat(raw.read().opaque()).isEqualTo(1);
                first.send(Raw.echo(2));
                assertThat(first.read().opaque()).isEqualTo(2);
            }
            server.close();
            without.close();
            assertThatThrownBy(() -> new Raw(free)).isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void acceptedRequestGetsItsResponseDuringTheStop() throws Exception {
        try (Rig rig = new Rig();
                Raw raw = new Raw(rig.server.port())) {
            raw.send(Raw.join(Raw.request(Ping.SLOW, 1, 513, 0, SerializeType.JSON), Raw.echo(2)));
            assertThat(raw.read().opaque()).isEqualTo(2);
            CompletableFuture<Void> end = rig.server.stop(Duration.ZERO);
            assertThat(end).isNotDone();
            rig.slow.complete(Reply.failed(22, "late"));
            assertThat(raw.read().remark()).isEqualTo("late");
            assertThat(raw.isClosedByServer()).isTrue();
            raw.hangUp();
            end.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void activeJavaPeerGetsTheShutdownFrame() throws Exception {
        try (Rig rig = new Rig();
                Raw raw = new Raw(rig.server.port())) {
            Command request = Command.request(Ping.ECHO, 7, ExtFields.EMPTY, Command.NO_BODY);
            raw.send(FrameCodec.encode(request, SerializeType.JSON));
            assertThat(raw.read().opaque()).isEqualTo(7);
            CompletableFuture<Void> end = rig.server.stop(Duration.ZERO);
            assertThat(raw.socket.getInputStream().readAllBytes()).containsExactly(0, 0, 0, 4, 0, 0, 5, 0xdc);
            raw.hangUp();
            end.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void underLoadEveryAcceptedRequestGetsAResponse() throws Exception {
        for (int round = 0; round < 5; round++) {
            try (Rig rig = new Rig();
                    Raw raw = new Raw(rig.server.port())) {
                Thread sender = new Thread(() -> {
                    try {
                        for (int i = 0; i < 1_000_000; i++) {
                            int code = i % 2 == 0 ? Ping.ECHO : Ping.WORKER;
                            raw.send(Raw.request(code, i, 400, 0, SerializeType.ROCKETMQ));
                        }
                    } catch (IOException stopped) {
                        assertThat(stopped).isNotNull();
                    }
                });
                sender.start();
                int responses = 0;
                try {
                    while (true) {
                        raw.read();
                        responses++;
                        if (responses == 2_000) {
                            CompletableFuture<Void> unused = rig.server.stop(Duration.ZERO);
                        }
                    }
                } catch (EOFException | SocketException over) {
                    raw.hangUp();
                }
                sender.join();
                rig.server.stop(Duration.ZERO).get(60, TimeUnit.SECONDS);
                assertThat(responses).isEqualTo(rig.events.results.size());
            }
        }
    }

    @Test
    void closingTwiceIsHarmlessAndLeavesNoThread() throws Exception {
        Rig rig = new Rig();
        rig.client.call(rig.address, Ping.echo("x"), Duration.ofSeconds(5)).get(60, TimeUnit.SECONDS);
        rig.server.close();
        rig.server.close();
        rig.close();
        Awaitility.await()
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().startsWith("test-server")
                                || thread.getName().startsWith("test-client")));
    }
}
