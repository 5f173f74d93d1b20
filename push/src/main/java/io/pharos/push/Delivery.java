package io.pharos.push;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.Scheduler;
import io.pharos.base.internal.TokenBucket;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.RetryAfterException;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.internal.Postponed;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pop listener of one target, which posts each message. Thread-safe. */
final class Delivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

    /** After this time, other instances get the messages of one that has crashed. A running one renews it. */
    private static final Duration INVISIBLE_TIME = Duration.ofSeconds(30);

    private static final Duration TICK = Duration.ofMillis(100);

    private final Target target;
    private final Clock clock;
    private final PushMetrics.OfTarget metrics;
    private final LongSupplier maxOpenBytes;
    private final RequestHeaders headers;
    private final Endpoint endpoint;
    private final CircuitBreaker breaker;
    private final @Nullable TokenBucket rate;
    private final LogLimiter outages;
    private final AtomicLong openBytes = new AtomicLong();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final EventLoop timer;
    private volatile @Nullable PushConsumer consumer;

    /** A failure whose text is the whole cause, without the name of a class or a stack trace. */
    private static final class Rejected extends Exception {
        private static final long serialVersionUID = 1L;

        Rejected(Outcome outcome) {
            super(outcome.cause(), delayOf(outcome), false, false);
        }

        private static @Nullable Throwable delayOf(Outcome outcome) {
            Duration delay = outcome.retryAfter();
            if (delay == null) {
                return null;
            }
            RetryAfterException request = new RetryAfterException(delay);
            request.setStackTrace(new StackTraceElement[0]);
            return request;
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // The client records toString() as the cause.
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    /** No message is popped while the bodies of the open requests exceed {@code maxOpenBytes}. */
    Delivery(Target target, PushMetrics.OfTarget metrics, LongSupplier maxOpenBytes, Clock clock) {
        this.target = target;
        this.metrics = metrics;
        this.maxOpenBytes = maxOpenBytes;
        this.clock = clock;
        headers = new RequestHeaders(target, clock);
        endpoint = new Endpoint(target, clock);
        breaker = new CircuitBreaker(clock);
        int perSecond = target.limits().rate();
        rate = perSecond == 0
                ? null
                : new TokenBucket(perSecond, TICK, TokenBucket.UNLIMITED_DEBT, clock.monotonicNanos());
        outages = new LogLimiter(clock, "unavailable endpoints", Duration.ofSeconds(30), 1);
        timer = new EventLoop("push-timer-" + target.group());
    }

    /** With {@code ordersQueues}, each queue has one open request. Order per key needs nothing from the listener. */
    void start(PharosClient client, boolean ordersQueues) {
        Target.Source source = target.source();
        ConsumerBuilder builder = client.consumer(source.group())
                .usePop(INVISIBLE_TIME)
                .startFrom(source.startsAtEnd() ? StartPosition.LATEST : StartPosition.EARLIEST)
                .allowMissingTopics()
                .threads(target.limits().concurrency())
                .prefetchBytes((int) Math.min(Integer.MAX_VALUE, maxOpenBytes.getAsLong()))
                .closeTimeout(target.limits().timeout().plusSeconds(1))
                .recordFailureCause()
                .paused();
        source.topics().forEach(topic -> builder.subscribe(topic, source.tags()));
        consumer = ordersQueues ? builder.listenInOrder(this::push) : builder.listen(this::push);
        Scheduler.Cancellation unused = timer.every(TICK, () -> {
            endpoint.abortOverdue();
            pauseOrResume();
        });
        pauseOrResume();
    }

    private void push(ReceivedMessage message) throws Rejected, InterruptedException {
        byte[] body = message.body();
        if (openBytes.addAndGet(body.length) > maxOpenBytes.getAsLong()) {
            pauseOrResume();
        }
        try {
            String id = headers.webhookId(message, body);
            awaitTurn(id);
            post(message, body, id);
        } finally {
            if (openBytes.getAndAdd(-body.length) > maxOpenBytes.getAsLong()) {
                pauseOrResume();
            }
        }
    }

    /** Throws {@link Postponed} if the message may not be sent. */
    private void awaitTurn(String id) throws InterruptedException {
        boolean isClosing = rate != null && closing.await(rate.charge(1, clock.monotonicNanos()), TimeUnit.NANOSECONDS);
        Duration delay = isClosing ? Duration.ZERO : breaker.admit(id);
        if (delay != null) {
            if (rate != null) {
                rate.refund(1, clock.monotonicNanos());
            }
            pauseOrResume();
            throw new Postponed(delay, null);
        }
    }

    private void post(ReceivedMessage message, byte[] body, String id) throws Rejected {
        boolean wasDown = breaker.isDown();
        long startNanos = clock.monotonicNanos();
        Outcome outcome = endpoint.post(body, out -> headers.write(message, body, id, out));
        boolean counts = breaker.record(id, outcome, startNanos);
        boolean isDelivered = outcome.kind() == Outcome.Kind.DELIVERED;
        metrics.record(isDelivered, counts, clock.monotonicNanos() - startNanos);
        if (wasDown && !breaker.isDown()) {
            LOG.info("endpoint is up again group=[{}] endpoint=[{}]", target.group(), target.origin());
            pauseOrResume();
        }
        if (counts) {
            throw new Rejected(outcome);
        }
        if (!isDelivered) {
            pauseOrResume();
            if (outages.allows()) {
                LOG.warn(
                        "endpoint unavailable, its messages wait without using attempts group=[{}] endpoint=[{}] reason=[{}]",
                        target.group(),
                        target.origin(),
                        outcome.cause());
            }
            throw new Postponed(CircuitBreaker.REDELIVERY_DELAY, outcome.cause());
        }
    }

    private synchronized void pauseOrResume() {
        PushConsumer running = consumer;
        boolean pauses = breaker.isPaused() || openBytes.get() > maxOpenBytes.getAsLong() || closing.getCount() == 0;
        if (running == null || running.isPaused() == pauses) {
            return;
        }
        if (pauses) {
            running.pause();
        } else {
            running.resume();
        }
    }

    /** Throws if the brokers refuse this target's pops. */
    void checkFetching() {
        PushConsumer running = consumer;
        if (running != null) {
            running.checkFetching();
        }
    }

    boolean isEndpointDown() {
        return breaker.isDown();
    }

    int openRequests() {
        return endpoint.openRequests();
    }

    /** Waits for the open requests, and returns all other messages to the group. */
    @Override
    public void close() {
        closing.countDown();
        PushConsumer running = consumer;
        if (running != null) {
            running.close();
        }
        timer.close();
        endpoint.close();
    }
}
