package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackPressureTest {
    private static final int BODY = 1 << 20;
    private final ExecutorService senders = Executors.newCachedThreadPool();

    @AfterEach
    void stopSenders() {
        senders.shutdownNow();
    }

    @Test
    void servesAllSendersWhoseFramesTogetherExceedTheBudget() throws Exception {
        ManualClock clock = new ManualClock();
        try (Rig rig = rig(clock, new ManualScheduler(clock))) {
            CyclicBarrier start = new CyclicBarrier(30);
            byte[] frame = Raw.withBody(Raw.echo(7), BODY);
            Callable<Integer> sender = () -> {
                try (Raw peer = new Raw(rig.server.port())) {
                    start.await();
                    peer.send(frame);
                    peer.send(frame);
                    return peer.read().code() + peer.read().code();
                }
            };
            for (var code : senders.invokeAll(Collections.nCopies(30, sender))) {
                assertThat(code.get()).isZero();
            }
            assertThat(rig.events.malformed.get()).isZero();
        }
    }

    @Test
    void closesAStalledSenderThatBlocksOthers() throws Exception {
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        byte[] incomplete = Arrays.copyOf(Raw.withBody(Raw.echo(1), 4 * BODY), 3 * BODY / 2);
        try (Rig rig = rig(clock, scheduler);
                Raw first = new Raw(rig.server.port());
                Raw second = new Raw(rig.server.port());
                Raw small = new Raw(rig.server.port())) {
            for (Raw peer : List.of(first, second)) {
                var unused = senders.submit(() -> {
                    peer.send(incomplete);
                    return peer;
                });
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                scheduler.advance(Duration.ofSeconds(2));
                small.send(Raw.echo(2));
                assertThat(small.read().code()).isZero();
                return !rig.events.closed.isEmpty();
            });
            assertThat(rig.events.closed).containsExactly(CloseCause.SLOW);
        }
    }

    @Test
    void keepsASlowSenderThatMakesProgress() throws Exception {
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        byte[] frame = Raw.withBody(Raw.echo(1), 7 * BODY / 2);
        try (Rig rig = rig(clock, scheduler);
                Raw slow = new Raw(rig.server.port());
                Raw waiting = new Raw(rig.server.port())) {
            int sent = 3 * BODY / 2;
            slow.send(Arrays.copyOf(frame, sent));
            awaitReads(rig);
            var served = senders.submit(() -> {
                waiting.send(Raw.withBody(Raw.echo(2), BODY));
                return waiting.read().code();
            });
            for (; sent < frame.length; sent += BODY / 2) {
                scheduler.advance(Duration.ofSeconds(2));
                slow.send(Arrays.copyOfRange(frame, sent, Math.min(frame.length, sent + BODY / 2)));
                awaitReads(rig);
            }
            assertThat(slow.read().code()).isZero();
            assertThat(served.get()).isZero();
        }
    }

    /** Gives the event loops enough turns to read what was sent. */
    private static void awaitReads(Rig rig) throws Exception {
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Boolean> turn = new CompletableFuture<>();
            rig.server.afterTurn(() -> turn.complete(true));
            turn.get();
        }
    }

    @Test
    void longPollsWithLargeHeadersDoNotBlockSends() throws Exception {
        ManualClock clock = new ManualClock();
        byte[] header = ("{\"code\":" + Ping.SLOW + ",\"extFields\":{\"tags\":\"" + "t".repeat(BODY / 2) + "\"}}")
                .getBytes(StandardCharsets.US_ASCII);
        try (Rig rig = rig(clock, new ManualScheduler(clock));
                Raw peer = new Raw(rig.server.port())) {
            var unused = senders.submit(() -> {
                for (int i = 0; i < 3; i++) {
                    peer.send(ByteBuffer.allocate(8)
                            .putInt(4 + header.length)
                            .putInt(header.length)
                            .array());
                    peer.send(header);
                }
                peer.send(Raw.withBody(Raw.echo(7), BODY));
                return peer;
            });
            assertThat(peer.read().opaque()).isEqualTo(7);
        }
    }

    @Test
    void grantsPermitsInOrderOnceLargeRequestsHaveTheirResponses() {
        InboundLimiter limiter = new InboundLimiter(new ByteBudget(4L * BODY));
        List<String> granted = new ArrayList<>();
        InboundLimiter.Permit first = new InboundLimiter.Permit(BODY, () -> granted.add("first"));
        limiter.addInProgress(2 * BODY);
        limiter.request(first);
        limiter.request(new InboundLimiter.Permit(1, () -> granted.add("second")));
        assertThat(limiter.isUnderPressure()).isTrue();
        assertThat(granted).isEmpty();

        limiter.addInProgress(-2 * BODY);
        assertThat(granted).containsExactly("first");

        limiter.release(first);
        assertThat(granted).containsExactly("first", "second");
    }

    private static Rig rig(ManualClock clock, ManualScheduler scheduler) throws Exception {
        return new Rig(
                config -> config.maxPartialBytes(4L * BODY)
                        .idle(Duration.ofHours(1))
                        .drainTime(Duration.ZERO),
                clock,
                scheduler);
    }
}
