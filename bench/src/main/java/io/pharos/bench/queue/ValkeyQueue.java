package io.pharos.bench.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.bench.subject.ProduceTarget;
import io.pharos.bench.subject.ValkeyServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.XAddParams;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.resps.StreamEntryBinary;
import redis.clients.jedis.resps.StreamGroupInfo;

/** A Valkey stream with a consumer group. */
final class ValkeyQueue implements WorkQueue, ProduceTarget {
    private static final byte[] STREAM = TOPIC.getBytes(UTF_8);
    private static final byte[] FIELD = {'b'};

    private final ValkeyServer server;

    ValkeyQueue(Path program) throws IOException {
        server = new ValkeyServer(program);
        createTopics(List.of(TOPIC));
    }

    private Jedis connect() {
        return server.connect();
    }

    @Override
    public String label() {
        return "Valkey";
    }

    @Override
    public List<Long> serverPids() {
        return List.of(server.pid());
    }

    @Override
    public void createTopics(List<String> topics) {
        try (Jedis jedis = connect()) {
            topics.forEach(topic -> jedis.xgroupCreate(topic, GROUP, new StreamEntryID(), true));
        }
    }

    private record Pending(Map<byte[], byte[]> fields, Consumer<@Nullable Throwable> callback) {}

    /** Jedis has no asynchronous call, so a thread sends what has gathered through a pipeline. */
    @Override
    public Sender sender(List<String> topics, List<String> keys) {
        Jedis jedis = connect();
        ExecutorService thread = Executors.newSingleThreadExecutor();
        BlockingQueue<Pending> pending = new LinkedBlockingQueue<>();
        return new Sender() {
            @Override
            public void send(byte[] body, Consumer<@Nullable Throwable> callback) {
                pending.add(new Pending(Map.of(FIELD, body.clone()), callback));
                thread.execute(() -> sendAll(jedis, pending));
            }

            @Override
            public void close() {
                thread.execute(jedis::close);
                thread.shutdown();
            }
        };
    }

    private static void sendAll(Jedis jedis, BlockingQueue<Pending> pending) {
        List<Pending> batch = new ArrayList<>();
        pending.drainTo(batch);
        try (Pipeline pipeline = jedis.pipelined()) {
            batch.forEach(send -> pipeline.xadd(STREAM, XAddParams.xAddParams(), send.fields));
        } catch (RuntimeException failure) {
            batch.forEach(send -> send.callback.accept(failure));
            return;
        }
        batch.forEach(send -> send.callback.accept(null));
    }

    @Override
    public ProduceTarget servers() {
        return this;
    }

    @Override
    public Workers startWorkers() {
        PollingWorkers workers = new PollingWorkers();
        for (int i = 0; i < WORKERS; i++) {
            Jedis jedis = connect();
            byte[] name = ("worker" + i).getBytes(UTF_8);
            workers.add(jedis, tally -> poll(jedis, name, tally));
        }
        return workers;
    }

    private static void poll(Jedis jedis, byte[] worker, Tally tally) {
        byte[] group = GROUP.getBytes(UTF_8);
        List<Map.Entry<byte[], List<StreamEntryBinary>>> streams = jedis.xreadGroupBinary(
                group,
                worker,
                XReadGroupParams.xReadGroupParams().count(32).block(100),
                Map.of(STREAM, StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
        if (streams == null || streams.isEmpty()) {
            return;
        }
        List<StreamEntryBinary> entries = streams.get(0).getValue();
        int[] numbers = new int[entries.size()];
        byte[][] ids = new byte[entries.size()][];
        for (int i = 0; i < ids.length; i++) {
            StreamEntryBinary entry = entries.get(i);
            numbers[i] = tally.received(
                    ByteBuffer.wrap(entry.getFields().values().iterator().next()));
            ids[i] = entry.getID().toString().getBytes(UTF_8);
        }
        jedis.xack(STREAM, group, ids);
        for (int number : numbers) {
            tally.acknowledged(number);
        }
    }

    @Override
    public BlockingSender startSender() throws IOException {
        throw new IOException("Valkey has only the workload drain");
    }

    /** A drained stream is emptied, because Valkey keeps acknowledged messages in memory. */
    @Override
    public long backlog() {
        try (Jedis jedis = connect()) {
            StreamGroupInfo group = jedis.xinfoGroups(TOPIC).get(0);
            long left = group.getPending() + (Long) group.getGroupInfo().getOrDefault("lag", 0L);
            if (left == 0) {
                jedis.xtrim(TOPIC, 0, false);
            }
            return left;
        }
    }

    @Override
    public long restartCold() throws IOException {
        throw new IOException("Valkey has no backlog on disk, because it reads all messages into memory at its start");
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
