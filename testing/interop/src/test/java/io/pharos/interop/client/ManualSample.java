package io.pharos.interop.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.OpenTelemetry;
import io.pharos.client.PharosClient;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import io.pharos.junit.PharosExtension;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** The base of a compiled sample of the manual: the variables and methods that samples leave to the reader. */
public abstract class ManualSample {
    /** The application's database. */
    public interface Orders {
        boolean exists(String id);

        void insert(String id, String order);
    }

    public static final PharosExtension PHAROS = new PharosExtension();

    public final byte[] bytes = {'x'};
    public final String order = "lamp";
    public final Instant deadline = Instant.EPOCH;
    public final OpenTelemetry openTelemetry = OpenTelemetry.noop();
    public final Clock clock = Clock.systemUTC();
    public final CountDownLatch retried = new CountDownLatch(1);
    public volatile boolean running = true;
    public PharosClient client;
    public Producer producer;
    public Orders orders;

    /** Gets the body of each message that the sample processes, and throws to make that fail. */
    Consumer<String> work = body -> {};

    /** The sample, if it consists of statements. */
    public void run() throws Exception {
        throw new UnsupportedOperationException("the sample has only declarations");
    }

    public void bill(byte[] body) {
        work.accept(new String(body, UTF_8));
    }

    public void write(List<ReceivedMessage> messages) {
        messages.forEach(this::process);
    }

    public void process(ReceivedMessage message) {
        work.accept(message.text());
    }

    public boolean tryProcess(ReceivedMessage message) {
        try {
            process(message);
            return true;
        } catch (IllegalStateException failure) {
            return false;
        }
    }

    public String priceOf(String item) {
        return item + " costs 7";
    }
}
