package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.ClientContext;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.internal.group.ReportFailures;
import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pops messages and passes them to listener threads. It pops for the idle threads, and for the {@link PrefetchWindow}. */
final class PopDispatcher implements ListenerDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(PopDispatcher.class);

    /** A stop waits up to this long for the current pop. Interrupting it could strand the messages of its response. */
    private static final Duration WAIT = Duration.ofMillis(500);

    /** Two renewals in a row can fail before a message becomes visible. */
    private static final int RENEWALS_PER_INVISIBLE_TIME = 4;

    /** A prefetched message that has waited this long for a thread goes back to the group, where another may be free. */
    private static final Duration MAX_PREFETCH_WAIT = Duration.ofSeconds(1);

    final PopDelivery delivery;

    private final ClientContext client;
    private final ConsumerSettings settings;
    private final String clientId;
    private final String groupName;
    private final PopConsumer consumer;
    private final Duration invisibleTime;
    private final ListenerCalls calls;
    private final PopWorkers workers;
    private final LastAttempts lastAttempts;
    private final LogLimiter failures;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile Scheduler.Cancellation renewals = () -> {};
    private volatile Scheduler.Cancellation returns = () -> {};
    private volatile Scheduler.Cancellation reports = () -> {};
    private boolean closed;

    /** The last message that was started alone. Used by the popping thread. */
    private PopWorkers.@Nullable Hold lone;

    PopDispatcher(
            ClientContext client,
            ConsumerSettings settings,
            PopConsumer consumer,
            PopDelivery.Policy policy,
            ListenerCalls calls) {
        this.client = client;
        this.settings = settings;
        this.consumer = consumer;
        this.calls = calls;
        clientId = client.newClientId();
        groupName = client.namespace().unwrap(settings.group());
        invisibleTime = policy.invisibleTime();
        workers = new PopWorkers(client, settings, calls.spec, calls.limit, invisibleTime);
        lastAttempts =
                new LastAttempts(Objects.requireNonNullElse(policy.rules().maxRetries(), Integer.MAX_VALUE));
        delivery = new PopDelivery(client, settings, consumer, policy, calls, workers, lastAttempts);
        failures = new LogLimiter(client.clock(), "failed pops", Duration.ofSeconds(30), 5);
    }

    @Override
    public void start() {
        calls.limit.onRaise(workers::limitRaised);
        calls.start();
        renewals = client.scheduler().every(invisibleTime.dividedBy(RENEWALS_PER_INVISIBLE_TIME), () -> {
            Future<?> unused = delivery.renew();
        });
        returns = client.scheduler().every(MAX_PREFETCH_WAIT.dividedBy(2), () -> {
            delivery.giveBackWaiting(MAX_PREFETCH_WAIT);
            delivery.repeatFailedRequests();
        });
        delivery.reportSettings();
        reports = client.scheduler().every(ReportFailures.SETTINGS_PERIOD, delivery::reportSettings);
        Thread thread = new Thread(this::run, "pharos-pop-" + groupName);
        thread.setDaemon(false);
        thread.start();
    }

    private void run() {
        try {
            for (int room = workers.awaitRoom(); room > 0; room = workers.awaitRoom()) {
                pop(room);
            }
        } catch (InterruptedException interrupted) {
            LOG.error(
                    "pop listener interrupted, it receives nothing until it is restarted group=[{}]", settings.group());
        } finally {
            workers.popEnded();
        }
    }

    private void pop(int room) throws InterruptedException {
        try {
            MessageQueue deferred = lastAttempts.pollDeferred();
            if (deferred == null) {
                submit(consumer.receive(
                        room, invisibleTime, WAIT, true, workers.wantsRuns() ? KeyRuns.ALWAYS : KeyRuns.NEVER));
            } else {
                popAlone(deferred);
            }
            if (!workers.isDelivering()) {
                delivery.giveBackWaiting(Duration.ZERO);
            }
        } catch (RuntimeException failure) {
            if (failures.allows()) {
                LOG.warn("pop failed group=[{}] reason=[{}]", settings.group(), failure.getMessage());
            }
            boolean unused = stopping.await(1, TimeUnit.SECONDS);
        }
    }

    private void submit(List<PoppedMessage> popped) throws InterruptedException {
        // In a group that allows no retry, a crash would make dead letters of all prefetched messages.
        if (!consumer.allowsPrefetch() || popped.stream().anyMatch(PoppedMessage::isLastAttempt)) {
            workers.suspendPrefetch();
        }
        List<PoppedMessage> messages = protectLastAttempts(withoutSurplusRetries(popped));
        if (!messages.isEmpty()) {
            PopWorkers.Hold unused = delivery.submit(messages);
        }
    }

    /** Returns the messages that may run as usual. None runs before the broker has responded. See {@link LastAttempts}. */
    private List<PoppedMessage> protectLastAttempts(List<PoppedMessage> messages) throws InterruptedException {
        List<PoppedMessage> last =
                messages.stream().filter(lastAttempts::needsProtection).toList();
        if (last.isEmpty()) {
            return messages;
        }
        // The later messages of an ordered queue must not overtake one that is given back.
        List<PoppedMessage> back = settings.mode() == ConsumerSettings.Mode.ORDERED ? messages : last;
        if (isLoneRunning()) {
            delivery.decline(back, invisibleTime).join();
        } else if (!lastAttempts.runsAlone()) {
            // The broker has spared those that have reached the group's limit.
            delivery.uncount(last.stream()
                            .filter(message -> !message.isLastAttempt())
                            .toList())
                    .join();
            return messages;
        } else if (workers.isIdle()
                && last.get(0).equals(messages.get(0))
                && !last.get(0).isLastAttempt()) {
            // This delivery counts, and so needs no second pop.
            delivery.decline(messages.subList(1, messages.size()), Duration.ZERO)
                    .join();
            lastAttempts.defer(last.subList(1, last.size()));
            lastAttempts.spendLoneRun();
            runAlone(messages.get(0));
            return List.of();
        } else {
            delivery.decline(back, Duration.ZERO).join();
            lastAttempts.defer(last);
        }
        return messages.stream().filter(message -> !back.contains(message)).toList();
    }

    /** Another consumer may have taken the message. The wait counts all the same, because it has idled the threads. */
    private void popAlone(MessageQueue queue) throws InterruptedException {
        workers.awaitQuiet(invisibleTime);
        if (!workers.isDelivering() || isLoneRunning()) {
            return;
        }
        List<PoppedMessage> one = consumer.receiveOne(queue, invisibleTime);
        lastAttempts.spendLoneRun();
        if (one.stream().anyMatch(lastAttempts::needsProtection)) {
            runAlone(one.get(0));
        } else {
            submit(one);
        }
    }

    /** A call that outlasts an invisible time no longer keeps others from starting, so one that hangs stops nothing. */
    private void runAlone(PoppedMessage message) throws InterruptedException {
        lone = delivery.submit(List.of(message));
        workers.awaitQuiet(invisibleTime);
    }

    private boolean isLoneRunning() {
        return lone != null && !workers.isReleased(lone);
    }

    /**
     * Gives back the retries that exceed one call for each thread. A message that crashes the process would otherwise use up
     * the retries of those that wait after it.
     */
    private List<PoppedMessage> withoutSurplusRetries(List<PoppedMessage> messages) {
        int allowed = calls.spec.threads() * calls.spec.maxBatchSize();
        List<PoppedMessage> kept = new ArrayList<>(messages.size());
        List<PoppedMessage> surplus = new ArrayList<>();
        for (PoppedMessage message : messages) {
            (message.message().retries() > 0 && message.run().isEmpty() && allowed-- <= 0 ? surplus : kept)
                    .add(message);
        }
        if (!surplus.isEmpty()) {
            workers.suspendPrefetch();
            var unused = delivery.decline(surplus, Duration.ZERO);
        }
        return kept;
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public List<MessageQueue> assignment() {
        return List.of();
    }

    @Override
    public void checkFetching() {
        consumer.checkFetching();
    }

    @Override
    public void setPaused(boolean paused) {
        workers.setPaused(paused);
        if (paused) {
            delivery.giveBackWaiting(Duration.ZERO);
        }
    }

    @Override
    public void seek(StartPosition position) {
        throw cannotSeek();
    }

    @Override
    public void seek(MessageQueue queue, long offset) {
        throw cannotSeek();
    }

    private static InvalidArgumentException cannotSeek() {
        return new InvalidArgumentException("a consumer that pops has no position of its own; move the whole group with"
                + " PharosAdmin.groups().resetOffsets");
    }

    @Override
    public boolean isListenerThread() {
        return workers.isOwnThread();
    }

    @Override
    public void stopDelivery() {
        workers.stop();
        stopping.countDown();
        delivery.giveBackWaiting(Duration.ZERO);
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        stopDelivery();
        try {
            if (!workers.awaitFinished(settings.closeTimeout().plus(WAIT))) {
                LOG.warn(
                        "listeners still running at close, their messages will be redelivered group=[{}]",
                        settings.group());
                delivery.abandon();
            }
            if (!workers.awaitReturned(client.requestTimeout())) {
                LOG.warn(
                        "prefetched messages not returned at close, they will be redelivered group=[{}]",
                        settings.group());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            renewals.cancel();
            returns.cancel();
            reports.cancel();
            calls.close();
            delivery.repeatFailedRequests();
            consumer.close();
            workers.shutDown();
        }
    }
}
