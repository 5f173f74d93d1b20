package io.pharos.app.messaging;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.message.ReceivedMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos perf consume}. */
@Command(name = "consume", description = "Receives messages. Latency is their age, by the producer's clock.")
final class PerfConsumeCommand extends LoadCommand {
    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Default: reads without a group.")
    private @Nullable String group;

    @Option(
            names = "--from",
            paramLabel = "earliest|latest|TIME",
            converter = FromOption.Converter.class,
            description = "Where to start, unless the group has an offset. Default: earliest.")
    private FromOption from = FromOption.EARLIEST;

    @Override
    void load(PharosClient client) {
        PollConsumer consumer = consumer(client, group)
                .subscribe(topic())
                .startFrom(from.position())
                .startPolling();
        begin();
        long received = 0;
        while (remainingNanos() > 0) {
            List<ReceivedMessage> messages =
                    consumer.poll(Duration.ofNanos(remainingNanos()), rate == 0 ? 500 : Math.max(1, rate / 100));
            long now = clock.wallMillis();
            for (ReceivedMessage message : messages) {
                try {
                    succeeded(
                            message.body().length,
                            TimeUnit.MILLISECONDS.toNanos(
                                    now - message.bornTime().toEpochMilli()));
                } catch (CorruptMessageException corrupt) {
                    failed(corrupt);
                }
            }
            received += messages.size();
            awaitTurn(received);
        }
        consumer.fetchFailures().values().forEach(this::failed);
    }
}
