package io.pharos.broker.replication.stream;

import io.pharos.broker.send.delay.DelayedMessages;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.ReplicatedOffsets;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.broker.DelayOffsets;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.TablePage;
import io.pharos.protocol.broker.TopicStats;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.replication.GetAllDelayOffset;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.ha.internal.HaSocket;
import io.pharos.server.peer.Peers;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.replica.LogBase;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A slave's dealings with an Apache RocketMQ master: the log over the classic HA port, and the tables by polling. */
public final class ApacheMaster {
    private static final Logger LOG = LoggerFactory.getLogger(ApacheMaster.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long REPORT_BYTES = 1 << 20;
    private static final int MAX_IN_FLIGHT = 64;

    private final String address;
    private final Peers peers;
    private final ReplicaLog log;
    private final Tables tables;
    private final ApacheTableSync copies;
    private volatile long end = -1;
    private volatile boolean following;
    private volatile boolean stopped;
    private volatile @Nullable HaSocket socket;

    /** What Apache RocketMQ does not keep in its log. */
    public record Tables(Topics topics, Groups groups, ReplicatedOffsets offsets, DelayedMessages delays) {}

    ApacheMaster(String address, Peers peers, ReplicaLog log, Tables tables) {
        this.address = address;
        this.peers = peers;
        this.log = log;
        this.tables = tables;
        copies = new ApacheTableSync(tables.topics, tables.groups);
    }

    /** Whether a master is Apache RocketMQ's. One that does not report its kind is assumed to be a Pharos master. */
    boolean isApache() throws IOException {
        try {
            return runtimeInfo().keySet().stream().noneMatch(key -> key.startsWith("pharos"));
        } catch (Peers.Refused refused) {
            return false;
        }
    }

    /** Whether a broker responds, and is not paused by a migration. */
    public static boolean isInService(String address, Peers peers) {
        try {
            return !new ApacheFence(config(address, peers)).isSet();
        } catch (IOException | RequestFailed failure) {
            LOG.warn("registered master not checked address=[{}] reason=[{}]", address, failure.getMessage());
            return false;
        }
    }

    private Map<String, String> runtimeInfo() throws IOException {
        return KvTable.decode(get(new GetBrokerRuntimeInfo())).table();
    }

    private ByteBuffer get(Request request) throws IOException {
        return peers.get(address, request, TIMEOUT).body();
    }

    private static long number(Map<String, String> info, String key) {
        return Json.parse(key, String.valueOf(info.get(key)));
    }

    boolean isFollowing() {
        return following;
    }

    long end() {
        return end;
    }

    /** The master's configuration. */
    public Map<String, String> config() throws IOException {
        return config(address, peers);
    }

    private static Map<String, String> config(String address, Peers peers) throws IOException {
        Properties config = new Properties();
        config.load(new StringReader(StandardCharsets.UTF_8
                .decode(peers.get(address, new GetBrokerConfig(), TIMEOUT).body())
                .toString()
                .replace("\\", "\\\\")));
        return config.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, config::getProperty));
    }

    public ConsumerOffsets offsets() throws IOException {
        return ConsumerOffsets.decode(get(new GetAllConsumerOffset()));
    }

    /** Streams the log until the connection fails or {@link #stop} is called. */
    void follow(String haAddress, Duration readTimeout) throws IOException {
        LogMismatchException.checkSegments(
                log.segmentBytes(),
                Json.parse(
                        "segment size",
                        config().getOrDefault("mappedFileSizeCommitLog", Integer.toString(log.segmentBytes()))));
        Map<String, String> info = runtimeInfo();
        long start = Math.max(0, number(info, "commitLogMinOffset"));
        end = number(info, "commitLogMaxOffset");
        if (log.end() == log.start()) {
            log.startAt(new LogBase(start, start == 0 ? Map.of() : emptyQueues()));
        }
        LogMismatchException.checkRange(log.end(), start, end);
        LogReceiver receiver = new LogReceiver(log, start);
        long from = receiver.from();
        if (from == 0 && end > 0) {
            // Offset 0 would get only the last segment. The first byte is that of a record's size, below 16 MiB.
            receiver.accept(0, ByteBuffer.allocate(1));
            from = 1;
        }
        try (HaSocket connection = HaSocket.connect(haAddress, readTimeout)) {
            socket = connection;
            connection.writeOffset(from);
            stream(connection, receiver, from);
        } finally {
            following = false;
        }
    }

    private void stream(HaSocket connection, LogReceiver receiver, long from) throws IOException {
        long reported = from;
        while (!stopped) {
            if (receiver.isVerified() && !following) {
                following = true;
                LOG.info("following an Apache RocketMQ master address=[{}] offset=[{}]", address, log.end());
            }
            HaSocket.Data data = connection.readData();
            receiver.accept(data.offset(), data.bytes());
            end = Math.max(end, log.end());
            if (!connection.hasInput() || log.end() - reported > REPORT_BYTES) {
                if (log.stored() < log.end()) {
                    log.flush();
                }
                reported = Math.max(reported, receiver.stored());
                connection.writeOffset(reported);
            }
        }
    }

    /** Queues whose messages have all expired must not restart at offset 0 after a promotion. */
    private Map<String, Map<Integer, Long>> emptyQueues() throws IOException {
        Map<String, Map<Integer, Long>> empty = new HashMap<>();
        for (String topic : TopicTable.decode(get(new GetAllTopicConfig(TablePage.WHOLE)))
                .topics()
                .keySet()) {
            TopicStats.decode(get(new GetTopicStatsInfo(topic))).queues().forEach((queue, ends) -> {
                if (ends.max() > 0 && ends.min() >= ends.max()) {
                    empty.computeIfAbsent(topic, first -> new HashMap<>()).put(queue.queueId(), ends.max());
                }
            });
        }
        return empty;
    }

    /** Copies the tables. Called by one thread. */
    void poll() throws IOException {
        copyTables();
        tables.delays.adopt(DelayOffsets.decode(get(new GetAllDelayOffset())));
        end = number(runtimeInfo(), "commitLogMaxOffset");
    }

    /**
     * Copies the tables, and waits for the log that the master has now. Called by the thread that polls.
     *
     * @param await waits a limited time for a condition
     * @return the bytes that are still missing
     */
    public long catchUp(Predicate<BooleanSupplier> await) throws IOException {
        copyTables();
        return catchUpDelays(await);
    }

    /** The same for the delay progress alone. It is adopted only once its deliveries are on disk. */
    public long catchUpDelays(Predicate<BooleanSupplier> await) throws IOException {
        DelayOffsets delays = DelayOffsets.decode(get(new GetAllDelayOffset()));
        long target = number(runtimeInfo(), "commitLogMaxOffset");
        if (!await.test(() -> log.confirmed() >= target)) {
            return Math.max(1, target - log.confirmed());
        }
        log.flush();
        tables.delays.adopt(delays);
        return 0;
    }

    /**
     * Empties the queues that the master lacks. A topic that was deleted and created again has them, unless each has received a new message.
     */
    public void clearDeletedQueues() throws IOException {
        long copied = log.confirmed();
        long dispatched = copied - Math.max(0, number(runtimeInfo(), "dispatchBehindBytes"));
        List<QueueKey> queues = log.queues().stream()
                .filter(queue -> tables.topics.find(queue.topic()) != null && !tables.topics.isSystem(queue.topic()))
                .toList();
        Set<QueueKey> missing = new HashSet<>();
        for (int from = 0; from < queues.size(); from += MAX_IN_FLIGHT) {
            missing.addAll(missingAmong(queues.subList(from, Math.min(queues.size(), from + MAX_IN_FLIGHT))));
        }
        MasterQueues.clear(log, missing, dispatched);
    }

    /** A queue whose end the master refuses to report, such as that of a static topic, counts as present. */
    private List<QueueKey> missingAmong(List<QueueKey> queues) throws IOException {
        List<CompletableFuture<Command>> responses = queues.stream()
                .map(queue -> peers.call(address, new GetMaxOffset(queue.topic(), queue.queueId(), true), TIMEOUT))
                .toList();
        List<QueueKey> missing = new ArrayList<>();
        try {
            for (int i = 0; i < queues.size(); i++) {
                Command response = responses.get(i).join();
                if (response.code() == ResponseCode.SUCCESS
                        && GetMaxOffset.Answer.from(response.ext()).offset() == 0) {
                    missing.add(queues.get(i));
                }
            }
        } catch (CompletionException failure) {
            throw new IOException(address + " did not respond: " + failure.getCause(), failure);
        }
        return missing;
    }

    private void copyTables() throws IOException {
        copies.adopt(TopicTable.decode(get(new GetAllTopicConfig(TablePage.WHOLE))));
        copies.adopt(GroupTable.decode(get(new GetAllGroupConfig(TablePage.WHOLE))));
        tables.offsets.adopt(offsets());
    }

    void stop() {
        stopped = true;
        HaSocket open = socket;
        if (open != null) {
            open.close();
        }
    }
}
