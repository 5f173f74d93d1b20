package io.pharos.interop.agent;

import io.pharos.interop.agent.RemotingApplicationAgent.Setup;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * An application that reads all queues with a {@link DefaultMQPullConsumer}, and keeps its offsets in a file. It follows
 * redirects, or it keeps to its own offset while the queue has that, as a Spark executor does.
 */
@SuppressWarnings("deprecation") // Spark's and Flink's connectors use this consumer.
final class PullApplication implements RemotingApplicationAgent.Running {
    private static final long PAUSE_MILLIS = 1_500;

    private final Setup setup;
    private final boolean followsRedirects;
    private final DefaultMQPullConsumer consumer;
    private final Path file;
    private final Properties offsets = new Properties();
    private final Thread puller = new Thread(this::pull);
    private volatile boolean isStopping;

    PullApplication(Setup setup, boolean followsRedirects) throws IOException, MQClientException {
        this.setup = setup;
        this.followsRedirects = followsRedirects;
        file = Files.createDirectories(Path.of(System.getProperty("rocketmq.client.localOffsetStoreDir")))
                .resolve(setup.program() + "-" + setup.member() + ".properties");
        consumer = new DefaultMQPullConsumer(setup.program(), setup.hook());
        setup.configure(consumer);
        consumer.start();
        if (Files.exists(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                offsets.load(in);
            }
        } else if (setup.from() == ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET) {
            startAtTheEnd();
        }
        puller.start();
    }

    /** A job's driver looks up the offsets, over another connection than the one that reads. */
    private void startAtTheEnd() throws IOException, MQClientException {
        DefaultMQPullConsumer driver = new DefaultMQPullConsumer(setup.program());
        setup.configure(driver);
        driver.setInstanceName(setup.instance() + "-driver");
        driver.start();
        for (MessageQueue queue : driver.fetchSubscribeMessageQueues(setup.program())) {
            store(queue, driver.maxOffset(queue));
        }
        new Thread(driver::shutdown).start();
    }

    private void pull() {
        while (!isStopping) {
            try {
                consumer.fetchSubscribeMessageQueues(setup.program()).forEach(this::pull);
            } catch (MQClientException noRoute) {
                System.err.println(noRoute);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
    }

    private synchronized void pull(MessageQueue queue) {
        long offset = Long.parseLong(offsets.getProperty(key(queue), "0"));
        try {
            PullResult result = consumer.pull(queue, "*", offset, 32);
            if (result.getPullStatus() == PullStatus.FOUND) {
                setup.handle(result.getMsgFoundList());
            }
            if (followsRedirects || result.getPullStatus() != PullStatus.OFFSET_ILLEGAL) {
                store(queue, result.getNextBeginOffset());
            } else if (offset < consumer.minOffset(queue) || offset > consumer.maxOffset(queue)) {
                store(queue, consumer.minOffset(queue));
            }
        } catch (Exception failure) {
            System.err.println(queue + ": " + failure);
        }
    }

    private static String key(MessageQueue queue) {
        return queue.getBrokerName() + "/" + queue.getQueueId();
    }

    private void store(MessageQueue queue, long offset) throws IOException {
        String value = Long.toString(offset);
        if (!value.equals(offsets.setProperty(key(queue), value))) {
            Path temporary = Path.of(file + ".new");
            try (OutputStream out = Files.newOutputStream(temporary)) {
                offsets.store(out, null);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    @Override
    public synchronized void seekToOldest() throws IOException {
        // The client's route may still lack a broker that has just returned.
        offsets.clear();
        Files.write(file, new byte[0]);
    }

    @Override
    public void stop() throws InterruptedException {
        isStopping = true;
        puller.join();
        consumer.shutdown();
    }
}
