package io.pharos.bench.steady;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.process.Machine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The process that reads a backlog, with a new consumer group each time. The request {@code start COUNT} returns at the first
 * message, and the next request once that many have arrived.
 */
public final class ReaderProcess {
    private ReaderProcess() {}

    /** The arguments are the client, the address and the topic. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> ProducerProcess.fail(failure));
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        int groups = 0;
        for (String start = requests.readLine(); start != null; start = requests.readLine()) {
            CountDownLatch first = new CountDownLatch(1);
            CountDownLatch all = new CountDownLatch(Integer.parseInt(start.substring("start ".length())));
            Client.Listener listener = Client.valueOf(arguments[0])
                    .listen(arguments[1], arguments[2], "reader" + groups++, body -> {
                        first.countDown();
                        all.countDown();
                    });
            respondAfter(first);
            String unused = requests.readLine();
            respondAfter(all);
            listener.stop();
        }
        Runtime.getRuntime().halt(0);
    }

    private static void respondAfter(CountDownLatch messages) throws IOException, InterruptedException {
        if (!messages.await(Machine.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException(messages.getCount() + " messages of the backlog have not arrived");
        }
        System.out.println(LoadProcess.DONE);
    }
}
