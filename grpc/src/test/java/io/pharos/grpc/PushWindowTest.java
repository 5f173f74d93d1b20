package io.pharos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PushWindowTest {
    private final ManualScheduler timer = new ManualScheduler(new ManualClock());
    private final PushWindow window = new PushWindow();

    private void finish(int messages) {
        IntStream.range(0, messages).forEach(message -> window.finished());
    }

    @Test
    void onlyAConsumerThatKeepsUpGetsLargeResponses() {
        assertThat(window.grant(256)).isEqualTo(32);
        finish(50);
        assertThat(window.grant(256)).isEqualTo(100);
        assertThat(window.grant(256)).isEqualTo(32);
    }

    @Test
    void responseLeavesOneSlotFreeButIsNeverEmpty() {
        finish(1_000);
        assertThat(window.grant(256)).isEqualTo(255);
        assertThat(window.grant(10)).isEqualTo(9);
        assertThat(window.grant(1)).isEqualTo(1);
    }

    @Test
    void receiveWithRoomDoesNotWait() {
        assertThat(window.awaitRoom(32, 992, timer)).isDone();
        assertThat(window.awaitRoom(1, 0, timer)).isDone();
    }

    @Test
    void fullCacheWaitsUntilAQuarterIsFree() {
        CompletableFuture<Void> room = window.awaitRoom(1, 1_000, timer);
        finish(249);
        assertThat(room).isNotDone();
        finish(1);
        assertThat(room).isDone();
    }

    @Test
    void stuckMessagesDelayEachReceiveOnlyBriefly() {
        for (int receive = 0; receive < 2; receive++) {
            CompletableFuture<Void> room = window.awaitRoom(5, 20, timer);
            assertThat(room).isNotDone();
            timer.advance(PushWindow.MAX_DELAY);
            assertThat(room).isDone();
        }
    }
}
