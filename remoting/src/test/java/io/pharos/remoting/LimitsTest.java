package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class LimitsTest {

    @Test
    void connectionOverTheTotalLimitIsClosedUntilASlotIsFree() throws Exception {
        try (Rig rig = new Rig(config -> config.maxConnections(2));
                Raw first = new Raw(rig.server.port());
                Raw second = new Raw(rig.server.port())) {
            Awaitility.await().until(() -> rig.server.connections() == 2);
            try (Raw third = new Raw(rig.server.port())) {
                assertThat(third.isClosedByServer()).isTrue();
            }
            assertThat(rig.events.refusals).containsExactly(RemotingObserver.Refusal.TOO_MANY);
            second.hangUp();
            Awaitility.await().until(() -> rig.server.connections() == 1);
            try (Raw fourth = new Raw(rig.server.port())) {
                fourth.send(Raw.echo(4));
                assertThat(fourth.read().opaque()).isEqualTo(4);
            }
            first.send(Raw.echo(1));
            assertThat(first.read().opaque()).isEqualTo(1);
        }
    }

    @Test
    void proxiedConnectionsCountForTheirSource() throws Exception {
        byte[] header = "PROXY TCP4 192.0.2.7 198.51.100.1 4711 9876\r\n".getBytes(StandardCharsets.US_ASCII);
        try (Rig rig = new Rig(config -> config.maxConnectionsPerPeer(1));
                Raw first = new Raw(rig.server.port())) {
            first.send(Raw.join(header, Raw.echo(1)));
            assertThat(first.read().opaque()).isEqualTo(1);
            try (Raw second = new Raw(rig.server.port())) {
                second.send(Raw.join(header, Raw.echo(2)));
                assertThat(second.isClosedByServer()).isTrue();
            }
            assertThat(rig.events.refusals).containsExactly(RemotingObserver.Refusal.TOO_MANY_FROM_PEER);
            assertThat(rig.events.results).as("requests served").hasSize(1);
        }
    }

    @Test
    void largePendingRequestsAreBoundedPerConnection() throws Exception {
        try (Rig rig = new Rig(config -> config.maxUnansweredBytes(80_000));
                Raw greedy = new Raw(rig.server.port());
                Raw other = new Raw(rig.server.port())) {
            for (int i = 1; i <= 3; i++) {
                greedy.send(Raw.withBody(Raw.request(Ping.SLOW, i, 513, 0, SerializeType.JSON), 30_000));
            }
            Command refused = greedy.read();
            assertThat(refused.opaque()).isEqualTo(2);
            assertThat(refused.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            assertThat(refused.remark()).startsWith("[OVERLOAD]system busy").contains("requests that wait");
            assertThat(greedy.read().opaque()).isEqualTo(3);
            greedy.send(Raw.echo(4));
            assertThat(greedy.read().code()).as("a short one").isZero();
            other.send(Raw.withBody(Raw.echo(5), 30_000));
            assertThat(other.read().code()).as("a long one of another").isZero();

            rig.slow.complete(Reply.OK);
            assertThat(greedy.read().opaque()).isEqualTo(1);
            for (int i = 6; i < 16; i++) {
                greedy.send(Raw.withBody(Raw.echo(i), 30_000));
                assertThat(greedy.read().code()).isZero();
            }
        }
    }

    @Test
    void headerFieldsOfQueuedRequestsCountAgainstTheBudget() throws Exception {
        ExtFields.Builder fields = ExtFields.builder();
        for (int i = 0; i < 500; i++) {
            fields.put("k" + i, "v");
        }
        try (Rig rig = new Rig(config -> config.maxUnansweredBytes(80_000));
                Raw greedy = new Raw(rig.server.port())) {
            for (int i = 1; i <= 2; i++) {
                greedy.send(FrameCodec.encode(
                        new Command(Ping.SLOW_WORKER, Language.GO, 513, i, 0, null, fields.build(), Command.NO_BODY),
                        SerializeType.ROCKETMQ));
            }
            Command refused = greedy.read();
            assertThat(refused.opaque()).isEqualTo(2);
            assertThat(refused.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        }
    }

    @Test
    void smallRequestsThatWaitForAThreadCountToo() throws Exception {
        try (Rig rig = new Rig(config -> config.maxUnansweredBytes(80_000));
                Raw greedy = new Raw(rig.server.port())) {
            for (int i = 1; i <= 5; i++) {
                greedy.send(Raw.withBody(Raw.request(Ping.SLOW_WORKER, i, 513, 0, SerializeType.JSON), 10_000));
            }
            Command refused = greedy.read();
            assertThat(refused.opaque()).isEqualTo(5);
            assertThat(refused.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        }
    }

    @Test
    void fullBacklogPausesReadingUntilHalfHasCompleted() throws Exception {
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        Rig rig = new Rig(
                config ->
                        config.maxWaitingRequests(4).idle(Duration.ofMinutes(2)).drainTime(Duration.ZERO),
                clock,
                scheduler);
        try (rig;
                Raw greedy = new Raw(rig.server.port());
                Raw other = new Raw(rig.server.port())) {
            for (int i = 0; i < 4; i++) {
                greedy.send(Raw.request(Ping.SLOW_WORKER, i, 513, 0, SerializeType.JSON));
            }
            Awaitility.await().until(() -> rig.slowStarted.get() == 4);
            greedy.send(Raw.join(Raw.echo(4), Raw.echo(5)));
            for (int i = 0; i < 5; i++) {
                scheduler.advance(Duration.ofSeconds(27));
                other.send(Raw.echo(i));
                assertThat(other.read().opaque()).as("another is served").isEqualTo(i);
            }
            rig.server.turn().get(60, TimeUnit.SECONDS);
            assertThat(rig.events.results).as("served so far").hasSize(5);
            rig.slow.complete(Reply.OK);
            List<Integer> responded = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                responded.add(greedy.read().opaque());
            }
            assertThat(responded).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
            assertThat(responded.subList(0, 2)).as("before it was read again").doesNotContain(4, 5);
        }
    }

    @Test
    void aQuietConnectionIsClosedAsIdleAndABusyOneIsNot() throws Exception {
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        Rig rig = new Rig(config -> config.idle(Duration.ofMinutes(2)).drainTime(Duration.ZERO), clock, scheduler);
        try (rig;
                Raw quiet = new Raw(rig.server.port());
                Raw busy = new Raw(rig.server.port());
                Raw half = new Raw(rig.server.port())) {
            quiet.send(Raw.echo(1));
            quiet.read();
            half.send(Raw.join(Raw.echo(1), new byte[] {0, 0, 1}));
            half.read();
            for (int i = 0; i < 5; i++) {
                half.send(new byte[] {0});
                scheduler.advance(Duration.ofSeconds(27));
                busy.send(Raw.echo(i));
                busy.read();
            }
            assertThat(quiet.isClosedByServer()).isTrue();
            assertThat(half.isClosedByServer()).isTrue();
            busy.send(Raw.echo(9));
            assertThat(busy.read().opaque()).isEqualTo(9);
            Awaitility.await()
                    .untilAsserted(
                            () -> assertThat(rig.events.closed).containsExactly(CloseCause.IDLE, CloseCause.IDLE));
        }
    }
}
