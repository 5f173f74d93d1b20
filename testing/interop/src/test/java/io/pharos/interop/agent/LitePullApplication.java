package io.pharos.interop.agent;

import io.pharos.interop.agent.RemotingApplicationAgent.Setup;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.message.MessageQueue;

/** An application with a {@link DefaultLitePullConsumer}, which subscribes to its topic or assigns itself all queues. */
final class LitePullApplication implements RemotingApplicationAgent.Running {
    private final Setup setup;
    private final boolean assigns;
    private final DefaultLitePullConsumer consumer;
    private final Set<MessageQueue> assigned = new HashSet<>();
    private final Thread poller = new Thread(this::poll);
    private volatile boolean isStopping;

    LitePullApplication(Setup setup, boolean assigns) throws MQClientException {
        this.setup = setup;
        this.assigns = assigns;
        consumer = new DefaultLitePullConsumer(setup.handler().group(), setup.hook());
        setup.configure(consumer);
        consumer.setPullTimeDelayMillsWhenException(500);
        consumer.setAutoCommitIntervalMillis(1_000);
        consumer.setConsumeFromWhere(setup.from());
        if (!assigns) {
            consumer.subscribe(setup.program(), "*");
        }
        consumer.start();
        assignNewQueues();
        poller.start();
    }

    private void poll() {
        long checkedNanos = System.nanoTime();
        while (!isStopping) {
            setup.handle(consumer.poll(1_000));
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - checkedNanos)
                    > RemotingApplicationAgent.INTERVAL_MILLIS) {
                checkedNanos = System.nanoTime();
                assignNewQueues();
            }
        }
    }

    private synchronized void assignNewQueues() {
        try {
            if (assigns && assigned.addAll(consumer.fetchMessageQueues(setup.program()))) {
                consumer.assign(List.copyOf(assigned));
            }
        } catch (MQClientException noRoute) {
            System.err.println(noRoute);
        }
    }

    @Override
    public synchronized void seekToOldest() throws MQClientException {
        assignNewQueues();
        for (MessageQueue queue : consumer.fetchMessageQueues(setup.program())) {
            consumer.seekToBegin(queue);
        }
    }

    @Override
    @SuppressWarnings("deprecation") // The client 4.9.7 has only commitSync.
    public void stop() throws InterruptedException {
        stopPolling();
        consumer.commitSync();
        consumer.shutdown();
    }

    @Override
    public void stopPolling() throws InterruptedException {
        isStopping = true;
        poller.join();
    }
}
