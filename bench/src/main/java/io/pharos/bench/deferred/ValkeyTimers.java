package io.pharos.bench.deferred;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.bench.subject.ValkeyServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.ObjLongConsumer;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/** Timers in a sorted set of Valkey, by their due times. */
final class ValkeyTimers implements TimerStore {
    private static final byte[] TIMES = "times".getBytes(UTF_8);
    private static final byte[] BODIES = "bodies".getBytes(UTF_8);

    private final ValkeyServer server;
    private final Jedis jedis;
    private final byte[] body;
    private final long firstDueMillis =
            System.currentTimeMillis() + Duration.ofDays(1).toMillis();

    /** Unless the body is empty, a hash has it under each name. */
    ValkeyTimers(Path program, byte[] body) throws IOException {
        this.body = body.clone();
        server = new ValkeyServer(program);
        jedis = server.connect();
    }

    @Override
    public String label() {
        return body.length == 0 ? "Valkey without bodies" : "Valkey";
    }

    @Override
    public long pid() {
        return server.pid();
    }

    @Override
    public void set(long first, int count) {
        sendAll(first, count, (pipeline, number) -> {
            pipeline.zadd(TIMES, (double) (firstDueMillis + number), nameOf(number));
            if (body.length > 0) {
                pipeline.hset(BODIES, nameOf(number), body);
            }
        });
    }

    @Override
    public int cancel(long first, int count) {
        sendAll(first, count, (pipeline, number) -> {
            pipeline.zrem(TIMES, nameOf(number));
            if (body.length > 0) {
                pipeline.hdel(BODIES, nameOf(number));
            }
        });
        return count;
    }

    private void sendAll(long first, int count, ObjLongConsumer<Pipeline> request) {
        for (int sent = 0; sent < count; sent += WINDOW) {
            try (Pipeline pipeline = jedis.pipelined()) {
                for (int i = sent; i < Math.min(count, sent + WINDOW); i++) {
                    request.accept(pipeline, first + i);
                }
            }
        }
    }

    private static byte[] nameOf(long number) {
        return ("order-" + number).getBytes(UTF_8);
    }

    @Override
    public void verify(long pending) throws IOException {
        if (jedis.zcard(TIMES) != pending) {
            throw new IOException("Valkey does not have " + pending + " timers");
        }
    }

    @Override
    public void close() throws IOException {
        try (server) {
            jedis.close();
        }
    }
}
