package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageExtBrokerInner;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.GetMessageResult;
import org.apache.rocketmq.store.PutMessageResult;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.stats.BrokerStatsManager;

/**
 * Apache RocketMQ's message store without a broker. Arguments: directory, commit log segment size, consume queue file
 * size (both in bytes), replication port.
 *
 * <p>The command {@code write TOPIC QUEUE FIRST COUNT} stores messages whose bodies are consecutive numbers, and
 * returns the queue offset of the last. {@code read TOPIC QUEUE} returns the bodies of all messages in a queue.
 * {@code stop} shuts the store down cleanly.
 */
public final class StoreAgent {
    private static final int BATCH = 32;

    private final DefaultMessageStore store;

    private StoreAgent(DefaultMessageStore store) {
        this.store = store;
    }

    /** Opens the store and serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        MessageStoreConfig config = new MessageStoreConfig();
        config.setStorePathRootDir(arguments[0]);
        config.setStorePathCommitLog(arguments[0] + "/commitlog");
        config.setMappedFileSizeCommitLog(Integer.parseInt(arguments[1]));
        config.setMappedFileSizeConsumeQueue(Integer.parseInt(arguments[2]));
        config.setHaListenPort(Integer.parseInt(arguments[3]));
        config.setMaxHashSlotNum(1_000);
        config.setMaxIndexNum(4_000);
        config.setTimerWheelEnable(false);
        BrokerConfig broker = new BrokerConfig();
        DefaultMessageStore store = new DefaultMessageStore(
                config,
                new BrokerStatsManager(broker),
                (topic, queueId, offset, tagsCode, storeTime, filter, properties) -> {},
                broker,
                new ConcurrentHashMap<>());
        if (!store.load()) {
            throw new IllegalStateException("the original does not load the folder; see its log");
        }
        store.start();
        StoreAgent agent = new StoreAgent(store);
        Agent.serve(agent::carryOut);
    }

    private List<String> carryOut(List<String> words) throws Exception {
        switch (words.get(0)) {
            case "write" -> {
                int first = Integer.parseInt(words.get(3));
                int last = first + Integer.parseInt(words.get(4)) - 1;
                long offset = -1;
                for (int number = first; number <= last; number++) {
                    offset = write(words.get(1), Integer.parseInt(words.get(2)), Integer.toString(number));
                }
                return List.of(Long.toString(offset));
            }
            case "read" -> {
                return read(words.get(1), Integer.parseInt(words.get(2)));
            }
            case "stop" -> store.shutdown();
            default -> throw new IllegalArgumentException("no such order: " + words);
        }
        return List.of();
    }

    private long write(String topic, int queue, String body) {
        MessageExtBrokerInner message = new MessageExtBrokerInner();
        message.setTopic(topic);
        message.setQueueId(queue);
        message.setBody(body.getBytes(UTF_8));
        message.setKeys("key-" + body);
        message.setTags("tag");
        message.setPropertiesString(MessageDecoder.messageProperties2String(message.getProperties()));
        message.setBornTimestamp(System.currentTimeMillis());
        message.setBornHost(new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711));
        message.setStoreHost(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10911));
        PutMessageResult result = store.putMessage(message);
        if (!result.isOk()) {
            throw new IllegalStateException("not stored: " + result);
        }
        return result.getAppendMessageResult().getLogicsOffset();
    }

    private List<String> read(String topic, int queue) throws Exception {
        List<String> bodies = new ArrayList<>();
        long offset = store.getMinOffsetInQueue(topic, queue);
        while (offset < store.getMaxOffsetInQueue(topic, queue)) {
            GetMessageResult result = store.getMessage("readers", topic, queue, offset, BATCH, null);
            for (ByteBuffer buffer : result.getMessageBufferList()) {
                MessageExt message = MessageDecoder.decode(buffer);
                bodies.add(new String(message.getBody(), UTF_8));
            }
            if (result.getNextBeginOffset() <= offset) {
                throw new IllegalStateException("the queue ends at " + offset + ": " + result.getStatus());
            }
            offset = result.getNextBeginOffset();
            result.release();
        }
        return bodies;
    }
}
