package io.pharos.interop.agent;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.jspecify.annotations.Nullable;

/** A producer with timeouts long enough for a busy machine. It records its slowest send. */
class LongTimeoutProducer extends DefaultMQProducer {
    /** The client's default is three seconds. */
    private static final int SEND_TIMEOUT_MILLIS = 30_000;

    private final AtomicLong slowestNanos = new AtomicLong();

    LongTimeoutProducer(String nameServers, String group, @Nullable RPCHook hook) {
        super(group, hook);
        setNamesrvAddr(nameServers);
        setSendMsgTimeout(SEND_TIMEOUT_MILLIS);
        setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
    }

    /** Also connects to a name server, so that the first send does not include a cold route query. */
    @Override
    public void start() throws MQClientException {
        super.start();
        try {
            fetchPublishMessageQueues("nobody");
        } catch (MQClientException expected) {
            System.err.println("no such topic, which is right: " + expected);
        }
    }

    @Override
    public SendResult send(Message message)
            throws MQClientException, RemotingException, MQBrokerException, InterruptedException {
        long start = System.nanoTime();
        try {
            return super.send(message);
        } finally {
            slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        }
    }

    /** How long the slowest send of a single message took since the last call, in milliseconds. */
    long slowestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(slowestNanos.getAndSet(0));
    }
}
