package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pharos.app.cli.Times;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.message.TimerReceipt;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos produce}. */
@Command(name = "produce", description = "Sends a message, or one for each line of standard input.")
public final class ProduceCommand extends MessagingCommand {
    private static final int MAX_BODY_BYTES = 4 << 20;
    private static final int MAX_BUFFERED_BYTES = 512 << 10;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Created if it is missing and the brokers allow it.")
    private String topic = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "BODY", description = "Default: each non-empty input line.")
    private @Nullable String body;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Sends this file as one message; - is standard input. For one per line, use < FILE.")
    private @Nullable String file;

    @Option(names = "--tag", paramLabel = "TAG", description = "Tag that consumers can filter by.")
    private @Nullable String tag;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description =
                    "Ordering key, and key for lookups. With --unordered, --lite or --priority, only for lookups.")
    private @Nullable String key;

    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description = "A topic with --dedup stores one message for this key.")
    private @Nullable String idempotencyKey;

    @Option(names = "--property", paramLabel = "NAME=VALUE", description = "Application property. Repeatable.")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(
            names = "--delay",
            paramLabel = "DELAY",
            description = "A duration such as 90s, or the number of a delay level.")
    private @Nullable String delay;

    @Option(names = "--deliver-at", paramLabel = "TIME", description = "Delivery time, such as 2026-01-31T08:00:00Z.")
    private @Nullable String deliverAt;

    @Option(names = "--timer-name", paramLabel = "NAME", description = "Replaces the pending timer that has this name.")
    private @Nullable String timerName;

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "On a priority topic, a higher one is delivered first.")
    private @Nullable Integer priority;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "A time to live that is shorter than the topic's, such as 30s.")
    private @Nullable String ttl;

    @Option(names = "--lite", paramLabel = "NAME", description = "Sends to this lite topic of the topic.")
    private @Nullable String lite;

    @Option(names = "--unordered", description = "Spreads lines over all queues. Default: one queue, in order.")
    private boolean unordered;

    private final String runKey = Integer.toString(ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE));
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private UnaryOperator<Message> timing = UnaryOperator.identity();

    @Override
    String topic() {
        return topic;
    }

    @Override
    int run(PharosClient client) throws IOException {
        // Checks the options before any input is read.
        message(new byte[1]);
        if (delay != null && deliverAt != null) {
            throw usage("give either --delay or --deliver-at");
        }
        if (priority != null && (delay != null || deliverAt != null)) {
            throw usage("a delayed message cannot have a priority; leave out --priority or the delay");
        }
        if (body != null && file != null) {
            throw usage("give either a BODY or --file");
        }
        if (idempotencyKey != null && body == null && file == null) {
            throw usage("--idempotency-key needs a BODY or --file, because only the first input line would be stored");
        }
        if (timerName != null
                && ((body == null && file == null)
                        || (deliverAt == null && (delay == null || delay.matches("\\d+"))))) {
            throw usage("--timer-name needs a BODY or --file, and --deliver-at or a --delay such as 30m");
        }
        Optional<String> wrong = wrongNameServers();
        if (wrong.isPresent()) {
            return fail(wrong.get());
        }
        if (delay != null) {
            timing = DelayOption.delay(delay, admin());
        } else if (deliverAt != null) {
            timing = DelayOption.deliverAt(deliverAt, admin());
        }
        Producer producer = producer(client).maxMessageBytes(MAX_BODY_BYTES).start();
        if (body == null && file == null) {
            return sendLines(producer);
        }
        Message message = message(body == null ? read(requireNonNull(file)) : body.getBytes(UTF_8));
        TimerReceipt timer = timerName == null ? null : producer.setTimer(message);
        SendReceipt receipt = timer == null ? producer.send(message) : timer.receipt();
        if (output().isJson()) {
            output().json(receipt);
        } else {
            output().line("sent " + receipt.messageId() + " to " + topic + " on "
                    + receipt.queue().brokerName() + ", queue "
                    + receipt.queue().queueId()
                    + (receipt.queueOffset() < 0 ? ", delayed" : ", offset " + receipt.queueOffset()));
            if (receipt.recallHandle() != null) {
                output().line("recall handle: " + receipt.recallHandle());
            }
        }
        if (timer != null && timer.replaced()) {
            output().line("replaced the pending timer " + timerName);
        }
        return DONE;
    }

    private byte[] read(String name) throws IOException {
        byte[] bytes;
        try (InputStream in = name.equals("-") ? environment().in() : Files.newInputStream(Path.of(name))) {
            bytes = in.readNBytes(MAX_BODY_BYTES + 1);
        } catch (IOException unreadable) {
            throw new IOException(
                    "the file " + name + " was not read; check its name and your rights: " + unreadable, unreadable);
        }
        if (bytes.length == 0 || bytes.length > MAX_BODY_BYTES) {
            throw usage("a message must have 1 to " + MAX_BODY_BYTES + " bytes, and " + name + " does not");
        }
        return bytes;
    }

    private int sendLines(Producer producer) {
        if (environment().inputIsTerminal()) {
            output().notice("type one message per line; Ctrl-D ends");
        }
        LineReader lines = new LineReader(environment().in(), MAX_BODY_BYTES);
        long count = 0;
        long empty = 0;
        try {
            for (byte[] line = lines.next(); line != null && failed.get() == 0; line = lines.next()) {
                count++;
                if (count == 1 && line.length == 1 && (line[0] == '{' || line[0] == '[')) {
                    output().notice("each line becomes a message; to send a JSON document whole, add --file -");
                }
                if (line.length == 0) {
                    empty++;
                } else {
                    sendLine(producer, line, count);
                    // Lines must not use up their deadline in the buffer. A line that is not batched takes a round
                    // trip.
                    boolean isBatched = delay == null && deliverAt == null && priority == null;
                    if (!isBatched || producer.bufferedBytes() > MAX_BUFFERED_BYTES) {
                        producer.flush();
                    }
                }
            }
        } catch (IOException unreadable) {
            lineFailed(count + 1, unreadable);
        }
        producer.flush();
        if (empty > 0) {
            output().notice("skipped " + empty + " empty lines: brokers reject empty bodies");
        }
        output().line("sent " + sent + (sent.get() == 1 ? " message to " : " messages to ") + topic);
        return failed.get() == 0 ? DONE : fail(failed + " failed; no input after line " + count + " was sent");
    }

    private void sendLine(Producer producer, byte[] line, long number) {
        if (sent.get() == 0) {
            // A wrong topic or address fails once, not for each buffered line.
            lineSent(producer.send(message(line)));
            return;
        }
        CompletableFuture<SendReceipt> unused = producer.sendAsync(message(line))
                .whenComplete((receipt, failure) -> {
                    if (failure == null) {
                        lineSent(receipt);
                    } else {
                        lineFailed(number, failure);
                    }
                });
    }

    private void lineSent(SendReceipt receipt) {
        sent.incrementAndGet();
        if (output().isJson()) {
            output().json(receipt);
        }
    }

    private void lineFailed(long number, Throwable failure) {
        failed.incrementAndGet();
        output().notice("line " + number + ": " + failure.getMessage());
    }

    private Message message(byte[] bytes) {
        Message message = timing.apply(Message.of(topic, bytes));
        message = tag == null ? message : message.withTag(tag);
        message = key == null ? message : message.withKeys(key);
        message = ttl == null ? message : message.withTimeToLive(Times.duration(ttl));
        for (Map.Entry<String, String> property : properties.entrySet()) {
            message = message.withProperty(property.getKey(), property.getValue());
        }
        message = idempotencyKey == null ? message : message.withIdempotencyKey(idempotencyKey);
        message = timerName == null ? message : message.withTimerName(timerName);
        if (lite != null) {
            message = message.withLiteTopic(lite);
        }
        if (priority != null) {
            return message.withPriority(priority);
        }
        return unordered || lite != null || ((body != null || file != null) && key == null)
                ? message
                : message.withOrderingKey(key == null ? runKey : key);
    }
}
