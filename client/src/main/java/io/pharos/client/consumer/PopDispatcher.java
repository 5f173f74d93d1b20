package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.ClientContext;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pops messages and passes them to listener threads. It pops only for idle threads, because the invisible time starts at once. */
final class PopDispatcher implements Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(PopDispatcher.class);

    /** A stop waits up to this long for the current pop. Interrupting it could strand the messages of its response. */
    private static final Duration WAIT = Duration.ofMillis(500);

    /** Two renewals in a row can fail before a message becomes visible. */
    private static final int RENEWALS_PER_INVISIBLE_TIME = 4;

    final PopDelivery delivery;

    private final ClientContext client;
    private final ConsumerSettings settings;
    private final String clientId;
    private final String groupName;
    private final PopConsumer consumer;
    private final Duration invisibleTime;
    private final ListenerCalls calls;
    private final PopWorkers workers;
    private final LogLimiter failures;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile Scheduler.Cancellation renewals = () -> {};
    private boolean closed;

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
        workers = new PopWorkers(groupName, calls.spec.threads());
        delivery = new PopDelivery(client, settings, consumer, policy, calls, workers);
        failures = new LogLimiter(client.clock(), "failed pops", Duration.ofSeconds(30), 5);
    }

    @Override
    public void start() {
        calls.start();
        renewals = client.scheduler().every(invisibleTime.dividedBy(RENEWALS_PER_INVISIBLE_TIME), () -> {
            Future<?> unused = delivery.renew();
        });
        Thread thread = new Thread(this::run, "pharos-pop-" + groupName);
        thread.setDaemon(false);
        thread.start();
    }

    private void run() {
        try {
            for (int idle = workers.awaitIdle(); idle > 0; idle = workers.awaitIdle()) {
                pop(idle);
            }
        } catch (InterruptedException interrupted) {
            LOG.error(
                    "pop listener interrupted, it receives nothing until it is restarted group=[{}]", settings.group());
        } finally {
            workers.popEnded();
        }
    }

    private void pop(int idleThreads) throws InterruptedException {
        int perCall = calls.spec.maxBatchSize();
        // The messages of one ordered pop would wait for each other, so it gets only those of one call.
        boolean isOneCall = perCall > 1 || settings.mode() == ConsumerSettings.Mode.ORDERED;
        try {
            List<PoppedMessage> messages = consumer.receive(
                    isOneCall ? perCall : Math.min(idleThreads, PopMessage.MAX_MESSAGES), invisibleTime, WAIT);
            if (perCall > 1 && !messages.isEmpty()) {
                delivery.submit(messages);
            } else {
                messages.forEach(message -> delivery.submit(List.of(message)));
            }
        } catch (RuntimeException failure) {
            if (failures.allows()) {
                LOG.warn("pop failed group=[{}] reason=[{}]", settings.group(), failure.getMessage());
            }
            boolean unused = stopping.await(1, TimeUnit.SECONDS);
        }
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
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        stopDelivery();
        try {
            if (!workers.awaitFinished(client.clock(), settings.closeTimeout().plus(WAIT))) {
                LOG.warn(
                        "listeners still running at close, their messages will be redelivered group=[{}]",
                        settings.group());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            renewals.cancel();
            calls.close();
            consumer.close();
            workers.shutDown();
        }
    }
}
