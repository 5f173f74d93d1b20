package io.pharos.broker.admin.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.internal.TokenBucket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReadSharesTest {
    private static final long RATE = 100;
    private static final long SECONDS = 60;
    private static final long STEP = Duration.ofMillis(20).toNanos();

    /** A group whose reads come at intervals, and find so many messages. */
    private record Reader(String group, int messages, int everySteps) {}

    /** Earlier readers ask first in each step. */
    private static Map<String, Long> run(Reader... readers) {
        TokenBucket bucket = new TokenBucket(RATE, 0);
        ReadShares shares = new ReadShares();
        Map<String, Long> received = new HashMap<>();
        Set<Reader> asking = new HashSet<>();
        for (long now = 0; now < Duration.ofSeconds(SECONDS).toNanos(); now += STEP) {
            for (Reader reader : readers) {
                if (now / STEP % reader.everySteps == 0) {
                    asking.add(reader);
                }
                if (!asking.contains(reader)) {
                    continue;
                }
                if (bucket.debtNanos(now - shares.reserveNanos(reader.group, now)) > 0) {
                    shares.waits(reader.group, now);
                } else {
                    asking.remove(reader);
                    bucket.charge(reader.messages, now);
                    shares.add(reader.group, reader.messages, now);
                    received.merge(reader.group, (long) reader.messages, Long::sum);
                }
            }
        }
        return received;
    }

    @Test
    void groupWithSmallReadsGetsAsMuchAsOneWithLargeOnes() {
        Map<String, Long> received = run(new Reader("pull", 128, 1), new Reader("pop", 8, 2));
        assertThat(received.values())
                .hasSize(2)
                .allSatisfy(count -> assertThat(count).isBetween(RATE * SECONDS * 4 / 10, RATE * SECONDS * 6 / 10));
    }

    @Test
    void whatAGroupDoesNotUseGoesToTheOthers() {
        Map<String, Long> received = run(new Reader("busy", 32, 1), new Reader("quiet", 1, 50));
        assertThat(received.get("quiet")).isGreaterThan(SECONDS * 9 / 10);
        assertThat(received.get("busy")).isGreaterThan((RATE - 1) * SECONDS);
    }

    @Test
    void aloneOrAfterAPauseAGroupLeavesNoReserve() {
        ReadShares shares = new ReadShares();
        shares.add("one", 1_000, 0);
        assertThat(shares.reserveNanos("one", 0)).isZero();
        shares.add("other", 1, 0);
        assertThat(shares.reserveNanos("one", 0)).isPositive();
        assertThat(shares.reserveNanos("one", Duration.ofSeconds(5).toNanos())).isZero();
    }
}
