package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.drain.ModelGroup.Queue;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.JsonDialect;
import io.pharos.protocol.route.KvTable;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.RemotingServerConfig;
import io.pharos.remoting.RequestTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * A fake name server and two fake replicas of a {@link ModelGroup}. The group moves between the drain's requests, but not
 * between the requests that it sends in parallel, so that a seed repeats. Guarded by {@code this}.
 */
final class ModelCluster implements AutoCloseable {
    static final String NAME = "old";

    private final EventLoop timer = new EventLoop("model");
    private final List<RemotingServer> servers = new ArrayList<>();
    private Random random = new Random(0);
    private Defect defect = Defect.NONE;
    private ModelGroup group = new ModelGroup();
    private ModelGroup cutOff = new ModelGroup();
    private int master;
    private int listedMaster;
    private int failovers;
    private int phase;
    private boolean failing;

    /** What a faulty broker leaves out of its responses. */
    enum Defect {
        NONE,
        HIDES_TIMERS,
        HIDES_TRANSACTIONS,
        HIDES_RETRIES,
        HIDES_GRACE_PERIOD
    }

    ModelCluster() throws IOException {
        listen(replica(0));
        listen(replica(1));
        listen(nameServer(RequestTable.builder()));
    }

    private void listen(RequestTable.Builder table) throws IOException {
        RemotingServerConfig config = RemotingServerConfig.builder()
                .bindAddress("127.0.0.1")
                .listenPort(0)
                .eventLoopThreads(1)
                .build();
        servers.add(RemotingServer.builder(config, table.build(), Clock.system(), timer)
                .start());
    }

    String nameServer() {
        return address(2);
    }

    private String address(int server) {
        return "127.0.0.1:" + servers.get(server).port();
    }

    /** Starts a run, and returns the master's address. */
    synchronized String reset(long seed, Defect next) {
        random = new Random(new Random(seed).nextLong());
        defect = next;
        group = new ModelGroup();
        master = 0;
        listedMaster = 0;
        failovers = 0;
        phase = 0;
        for (int left = random.nextInt(4); left > 0; left--) {
            group.produce(random);
        }
        return address(master);
    }

    synchronized boolean isSafe() {
        return group.left() == 0 && group.rejectsProducers;
    }

    synchronized int failovers() {
        return failovers;
    }

    private void advance(Request request) {
        boolean range = request instanceof GetTopicStatsInfo
                || request instanceof GetMinOffset
                || request instanceof GetMaxOffset;
        int next = range ? -1 : request.spec().code();
        if (next == phase) {
            return;
        }
        phase = next;
        failing = random.nextInt(200) == 0;
        // Long pauses and bursts both occur, so that a message can rest anywhere or overtake a snapshot.
        for (int steps = random.nextInt(12) == 0 ? random.nextInt(16) : 0; steps > 0; steps--) {
            group.step(random);
        }
        if (listedMaster != master) {
            listedMaster = random.nextInt(20) == 0 ? master : listedMaster;
        } else if (failovers < 2 && random.nextInt(100) == 0) {
            failovers++;
            cutOff = group.copy();
            master = 1 - master;
        }
    }

    private <Q extends Request> void on(
            RequestTable.Builder table, int server, RequestSpec<Q> spec, BiFunction<Q, ModelGroup, Reply> handler) {
        table.onEventLoop(spec, Handler.answering((request, exchange) -> {
            synchronized (this) {
                advance(request);
                if (failing) {
                    throw new RequestFailed(ResponseCode.SYSTEM_BUSY, "busy");
                }
                return handler.apply(request, server == 1 - master ? cutOff : group);
            }
        }));
    }

    private RequestTable.Builder nameServer(RequestTable.Builder table) {
        on(
                table,
                2,
                GetBrokerClusterInfo.SPEC,
                (request, state) -> Reply.ok(new ClusterInfo(new TreeMap<>(Map.of(NAME, listed())), new TreeMap<>())
                        .encode(JsonDialect.STANDARD)));
        on(table, 2, GetRouteInfo.SPEC, (request, state) -> {
            List<QueueData> queues = List.of(new QueueData(NAME, 2, 2, state.readOnly ? 4 : 6, 0));
            TopicRoute route = new TopicRoute(List.of(listed()), queues, Map.of(), null, null);
            return Reply.ok(RouteCodec.encode(route, JsonDialect.STANDARD));
        });
        on(table, 2, WipeWritePermission.SPEC, (request, state) -> Reply.OK);
        return table;
    }

    private BrokerData listed() {
        return new BrokerData("c", NAME, new TreeMap<>(Map.of(0L, address(listedMaster))), null, false);
    }

    private RequestTable.Builder replica(int id) {
        RequestTable.Builder table = RequestTable.builder();
        on(
                table,
                id,
                GetBrokerConfig.SPEC,
                (request, state) -> Reply.ok(("messageDelayLevel=1s\nbrokerPermission=" + (state.readOnly ? 4 : 6))
                        .getBytes(StandardCharsets.UTF_8)));
        on(table, id, UpdateBrokerConfig.SPEC, (request, state) -> {
            state.readOnly |= id == master;
            return id == master ? Reply.OK : Reply.failed(ResponseCode.SERVICE_NOT_AVAILABLE, "not confirmed");
        });
        on(table, id, GetBrokerRuntimeInfo.SPEC, (request, state) -> runtime(id, state));
        on(table, id, GetAllConsumerOffset.SPEC, (request, state) -> offsets(state));
        on(
                table,
                id,
                GetAllGroupConfig.SPEC,
                (request, state) -> Reply.ok(new GroupTable(DataVersion.NONE, Map.of(), Map.of()).encode()));
        on(
                table,
                id,
                GetConsumerConnectionList.SPEC,
                (request, state) -> Reply.failed(ResponseCode.CONSUMER_NOT_ONLINE, "offline"));
        on(table, id, GetAllTopicConfig.SPEC, (request, state) -> topics());
        on(
                table,
                id,
                GetTopicStatsInfo.SPEC,
                (request, state) -> Reply.failed(ResponseCode.TOPIC_NOT_EXIST, "no statistics"));
        on(table, id, GetMinOffset.SPEC, (request, state) -> Reply.ok(new GetMinOffset.Answer(0).toExt()));
        on(table, id, GetMaxOffset.SPEC, (request, state) -> {
            int end = state.messages(new Queue(request.topic(), request.queueId()))
                    .size();
            boolean hidden = defect == Defect.HIDES_RETRIES && request.topic().equals(ModelGroup.RETRY);
            return Reply.ok(new GetMaxOffset.Answer(hidden ? 0 : end).toExt());
        });
        on(table, id, PullMessage.SPEC, ModelCluster::pull);
        return table;
    }

    private Reply runtime(int id, ModelGroup state) {
        boolean rejects = defect == Defect.HIDES_GRACE_PERIOD ? state.readOnly : state.rejectsProducers;
        SortedMap<String, String> stats = new TreeMap<>(Map.of(
                "bootTimestamp",
                "" + id,
                "runtime",
                "[ 0 days, 0 hours, 0 minutes, 0 seconds ]",
                "dispatchBehindBytes",
                "0",
                "pharosEnforcedPermission",
                rejects ? "4" : "6",
                "pharosPermissionGraceMillisLeft",
                "0",
                "pharosOpenTransactions",
                "" + (defect == Defect.HIDES_TRANSACTIONS ? 0 : state.transactions),
                "timerCongestNum",
                "" + (defect == Defect.HIDES_TIMERS ? 0 : state.timers),
                "scheduleMessageOffset_1",
                state.offset(ModelGroup.DELAYED) + ",0"));
        return Reply.ok(new KvTable(stats).encode());
    }

    private static Reply offsets(ModelGroup state) {
        SortedMap<String, SortedMap<Integer, Long>> offsets = new TreeMap<>();
        ModelGroup.CONSUMED.forEach(queue -> offsets.computeIfAbsent(queue.topic() + "@billing", key -> new TreeMap<>())
                .put(queue.id(), (long) state.offset(queue)));
        return Reply.ok(new ConsumerOffsets(DataVersion.NONE, offsets, new TreeMap<>()).encode());
    }

    private static Reply topics() {
        SortedMap<String, TopicConfig> topics = new TreeMap<>();
        Map.of(ModelGroup.TOPIC, 2, ModelGroup.RETRY, 1)
                .forEach((name, queues) ->
                        topics.put(name, new TopicConfig(name, queues, queues, 6, 0, false, "SINGLE_TAG", Map.of())));
        return Reply.ok(new TopicTable(DataVersion.NONE, topics, new TreeMap<>()).encode());
    }

    /** One record in the commit log's format. */
    private static Reply pull(PullMessage request, ModelGroup state) {
        long offset = request.queueOffset();
        String realTopic =
                state.messages(new Queue(request.topic(), request.queueId())).get((int) offset);
        byte[] topic = request.topic().getBytes(StandardCharsets.UTF_8);
        byte[] properties =
                (realTopic.isEmpty() ? "" : "REAL_TOPIC\u0001" + realTopic + "\u0002").getBytes(StandardCharsets.UTF_8);
        ByteBuffer record = ByteBuffer.allocate(91 + topic.length + properties.length);
        record.putInt(record.capacity()).putInt(0xdaa320a7).putLong(20, offset).position(88);
        record.put((byte) topic.length)
                .put(topic)
                .putShort((short) properties.length)
                .put(properties);
        return Reply.ok(new PullMessage.Answer(0, offset + 1, 0, offset + 1).toExt(), record.array());
    }

    @Override
    public void close() {
        servers.forEach(RemotingServer::close);
        timer.close();
    }
}
