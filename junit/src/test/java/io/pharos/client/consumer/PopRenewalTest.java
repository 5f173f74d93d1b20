package io.pharos.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.junit.PharosExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** It is in this module because it moves the broker's clock. */
class PopRenewalTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration INVISIBLE = Duration.ofMinutes(10);

    @RegisterExtension
    static final PharosExtension PHAROS = new PharosExtension().withTopic("jobs", 1, Map.of());

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> retried = new CompletableFuture<>();
    private final CompletableFuture<PopDelivery> delivery = new CompletableFuture<>();

    /** Two calls outlast the invisible time. */
    private void work(List<ReceivedMessage> messages) {
        PHAROS.advance(INVISIBLE.dividedBy(2));
        delivery.join().renew().join();
        ReceivedMessage first = messages.get(0);
        calls.add(messages.size() + " from " + first.text() + "/" + first.retries());
        if (first.text().equals("bad") && first.retries() == 0) {
            throw new IllegalStateException("bad job");
        }
        if (first.retries() > 0) {
            retried.complete(null);
        }
    }

    @Test
    void slowCallsKeepTheirMessagesAndARetryKeepsItsDelay() {
        try (PharosClient client = PharosClient.builder(PHAROS.nameServer())
                .requestTimeout(TIMEOUT)
                .connect()) {
            var producer = client.producer().sendTimeout(TIMEOUT).start();
            List.of("bad", "a", "b").forEach(body -> producer.send(Message.of("jobs", body)));
            try (PollConsumer reader =
                    client.consumer("reader").subscribe("jobs").startPolling()) {
                List<ReceivedMessage> readable = new ArrayList<>();
                while (readable.size() < 3) {
                    assertThat(readable.addAll(reader.poll(TIMEOUT))).isTrue();
                }
            }

            PushConsumer consumer = client.consumer("workers")
                    .subscribe("jobs")
                    .usePop(INVISIBLE)
                    .threads(1)
                    .listenToBatches(3, this::work);
            delivery.complete(((PopDispatcher) consumer.dispatcher).delivery);

            assertThat(retried).succeedsWithin(TIMEOUT);
            consumer.close();
            assertThat(calls)
                    .containsExactly("3 from bad/0", "1 from bad/0", "1 from a/0", "1 from b/0", "1 from bad/1");
            PHAROS.advance(INVISIBLE.multipliedBy(2));
            assertThat(client.consumer("workers")
                            .subscribe("jobs")
                            .startPopping()
                            .receive(3, INVISIBLE, Duration.ZERO))
                    .isEmpty();
        }
    }
}
