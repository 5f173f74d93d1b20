package io.pharos.bench.steady;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.process.Machine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** The listener's process. Each request is a number of messages. It waits for that many in all, and returns their latencies. */
public final class ListenerProcess {
    private ListenerProcess() {}

    /** The arguments are those of {@link ProducerProcess}, and whether to print stalls. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> ProducerProcess.fail(failure));
        SharedCounter received = new SharedCounter(Path.of(arguments[3]));
        Latencies latencies = new Latencies(Boolean.parseBoolean(arguments[4]));
        LongAdder numbers = new LongAdder();
        var unused = Client.valueOf(arguments[0]).listen(arguments[1], arguments[2], "listener", body -> {
            ByteBuffer fields = ByteBuffer.wrap(body);
            latencies.recordSince(fields.getLong(ProducerProcess.TIME_AT));
            numbers.add(fields.getLong(ProducerProcess.NUMBER_AT));
            received.increment();
        });
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String request = requests.readLine(); request != null; request = requests.readLine()) {
            long sent = Long.parseLong(request);
            long start = System.nanoTime();
            while (received.get() < sent) {
                Machine.requireInTime(start, "only " + received.get() + " of " + sent + " messages have arrived");
                Machine.pause(Duration.ofMillis(1));
            }
            if (numbers.sum() != sent * (sent + 1) / 2) {
                throw new IOException("a message is missing, or has arrived twice");
            }
            System.out.println(LoadProcess.DONE + latencies.take());
        }
        Runtime.getRuntime().halt(0);
    }
}
