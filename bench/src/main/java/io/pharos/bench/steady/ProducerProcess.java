package io.pharos.bench.steady;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.subject.ProduceTarget.Sender;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The producer's process. The request {@code start RATE} begins to send, without a schedule if the rate is 0. The request
 * {@code stop} waits for all acknowledgments, and returns the number of messages so far and the latencies of the sends.
 */
public final class ProducerProcess {
    static final int BODY_BYTES = 1024;

    /** A body begins with the time at which it should be sent, and its number. */
    static final int TIME_AT = 0;

    static final int NUMBER_AT = Long.BYTES;

    private static final int MAX_AHEAD = 20_000;
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Sender sender;
    private final SharedCounter received;
    private final Latencies latencies = new Latencies(false);
    private final AtomicLong acknowledged = new AtomicLong();
    private final byte[] body = new byte[BODY_BYTES];
    private volatile boolean stopped;
    private long sent;

    private ProducerProcess(Sender sender, SharedCounter received) {
        this.sender = sender;
        this.received = received;
        new Random(1).nextBytes(body);
    }

    /** The arguments are the client, the address, the topic, and the file of the listener's counter. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
        ProducerProcess process = new ProducerProcess(
                Client.valueOf(arguments[0]).sender(arguments[1], arguments[2]),
                new SharedCounter(Path.of(arguments[3])));
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String start = requests.readLine(); start != null; start = requests.readLine()) {
            int rate = Integer.parseInt(start.substring("start ".length()));
            process.stopped = false;
            Thread thread = new Thread(() -> process.run(rate), "generator");
            thread.start();
            System.out.println(LoadProcess.DONE);
            String unused = requests.readLine();
            process.stopped = true;
            thread.join();
            System.out.println(LoadProcess.DONE + process.sent + " " + process.latencies.take());
        }
        Runtime.getRuntime().halt(0);
    }

    static void fail(Throwable failure) {
        System.err.println("the load has failed: " + failure);
        Runtime.getRuntime().halt(1);
    }

    private void run(int rate) {
        long start = System.nanoTime();
        for (long i = 0; !stopped; i++) {
            send(rate == 0 ? awaitListener() : awaitTime(start + TimeUnit.SECONDS.toNanos(i) / rate));
        }
        while (acknowledged.get() < sent) {
            LockSupport.parkNanos(WAIT_NANOS);
        }
    }

    private static long awaitTime(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        return nanos;
    }

    private long awaitListener() {
        while (sent - received.get() >= MAX_AHEAD && !stopped) {
            LockSupport.parkNanos(WAIT_NANOS);
        }
        return System.nanoTime();
    }

    private void send(long intendedNanos) {
        ByteBuffer.wrap(body).putLong(TIME_AT, intendedNanos).putLong(NUMBER_AT, ++sent);
        sender.send(body, failure -> {
            if (failure != null) {
                fail(failure);
            }
            latencies.recordSince(intendedNanos);
            acknowledged.incrementAndGet();
        });
    }
}
