package io.pharos.console.demo;

import io.pharos.base.Clock;
import io.pharos.client.consumer.MessageListener;
import io.pharos.client.message.ReceivedMessage;
import java.time.Duration;

/** A listener for one thread that falls behind, and then catches up, so that its lag has a limit. */
final class SlowReport implements MessageListener {
    private static final Duration WORK = Duration.ofMillis(300);
    private static final Duration MAX_AGE = Duration.ofMinutes(2);
    private static final Duration CAUGHT_UP = Duration.ofSeconds(2);

    private final Clock clock;
    private volatile boolean isCatchingUp;

    SlowReport(Clock clock) {
        this.clock = clock;
    }

    @Override
    public void onMessage(ReceivedMessage message) throws InterruptedException {
        long ageMillis = clock.wallMillis() - message.storeTime().toEpochMilli();
        isCatchingUp = ageMillis > (isCatchingUp ? CAUGHT_UP : MAX_AGE).toMillis();
        if (!isCatchingUp) {
            Thread.sleep(WORK.toMillis());
        }
    }
}
