package io.pharos.broker.frontend.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.consume.pop.RenewLease;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RenewalsTest {
    private static final long POP_TIME = 1_000;

    private final ManualClock clock = new ManualClock();
    private final AtomicInteger total = new AtomicInteger();
    private final List<RenewLease> sent = new ArrayList<>();
    private Throwable failure;

    private final Renewals renewals = new Renewals(total, clock, () -> {}, (receipt, renewal) -> {
        sent.add(renewal);
        return failure != null
                ? CompletableFuture.failedFuture(failure)
                : CompletableFuture.completedFuture(
                        Reply.ok(new ChangeInvisibleTime.Answer(POP_TIME, 90_000, 0).toExt()));
    });

    private record Receipt(String topic, String brokerName, AckMessage ack) implements LeaseReceipt {}

    @BeforeEach
    void hold() {
        renewals.add(
                "h",
                new Receipt("T", "b", AckMessage.of("g", "T", new PopReceipt(0, POP_TIME, 0, 0, 0, "b", 0, 0))),
                null,
                false,
                () -> false);
    }

    private void after(Duration time) {
        clock.advance(time);
        renewals.renewDue();
    }

    @Test
    void leaseIsRenewedAtHalfItsTimeOnConditionThatItsEndIsUnchanged() {
        after(Duration.ofSeconds(29));
        assertThat(sent).isEmpty();

        after(Duration.ofSeconds(1));
        after(Duration.ofSeconds(30));

        assertThat(sent)
                .extracting(RenewLease::expectedVisibleAt)
                .containsExactly(POP_TIME + 60_000, POP_TIME + 90_000);
        assertThat(sent).allMatch(renewal -> renewal.change().invisibleMillis() == 60_000);
    }

    @Test
    void failedRenewalIsRetriedSoonAndARefusedOneEnds() {
        failure = new IOException("no master");
        after(Duration.ofSeconds(30));
        failure = new RequestFailed(PopCodes.NO_MESSAGE, "acknowledged");
        after(Duration.ofSeconds(3));

        assertThat(sent).hasSize(2);
        assertThat(renewals.size()).isZero();
        assertThat(total).hasValue(0);
    }

    @Test
    void messageIsHeldForThreeHoursAtMost() {
        after(Duration.ofHours(3).plusSeconds(1));

        assertThat(sent).isEmpty();
        assertThat(total).hasValue(0);
    }

    @Test
    void consumerThatLeavesReturnsItsMessagesAfterASecond() {
        renewals.releaseAll();
        renewals.releaseAll();

        assertThat(sent)
                .singleElement()
                .extracting(renewal -> renewal.change().invisibleMillis())
                .isEqualTo(1_000L);
        assertThat(total).hasValue(0);
    }
}
