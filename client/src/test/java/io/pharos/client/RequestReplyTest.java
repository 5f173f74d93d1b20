package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.client.error.ReplyTimeoutException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RequestReplyTest extends ClusterFixture {
    @Test
    void concurrentRequestsGetTheirOwnReplies() {
        String topic = cluster.topic("asked", 2);
        Producer replier = client.producer()
                .compression(Compression.ZSTD, 0)
                .sendTimeout(TIMEOUT)
                .start();
        var unused = client.consumer("answering")
                .subscribe(topic)
                .listen(request -> replier.reply(request, request.text().repeat(100)));

        List<CompletableFuture<ReceivedMessage>> replies = numbers(0, 100).stream()
                .map(body -> producer.requestAsync(Message.of(topic, body), TIMEOUT))
                .toList();

        assertThat(replies.stream().map(reply -> reply.join().text()))
                .containsExactlyElementsOf(
                        numbers(0, 100).stream().map(body -> body.repeat(100)).toList());
        assertThat(producer.request(Message.of(topic, "x"), TIMEOUT).text()).hasSize(100);
    }

    @Test
    void requestWithoutAReplyTimesOutOrEndsWithItsProducer() {
        String topic = cluster.topic("unheard", 1);
        assertThatThrownBy(() -> producer.request(Message.of(topic, "x"), Duration.ofMillis(200)))
                .isInstanceOf(ReplyTimeoutException.class);
        CompletableFuture<ReceivedMessage> waiting = producer.requestAsync(Message.of(topic, "y"), Duration.ofHours(1));

        producer.close();

        assertThat(waiting).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("producer was closed");
        ReceivedMessage request = read(topic, 1).get(0);
        assertThatThrownBy(() -> client.producer().start().reply(request, "late"))
                .hasMessageContaining("push reply message");
    }

    @Test
    void mistakesAreExplained() {
        String topic = cluster.topic("plain", 1);
        producer.send(Message.of(topic, "x"));

        assertThatThrownBy(() -> producer.reply(read(topic, 1).get(0), "x")).hasMessageContaining("sent as requests");
        assertThatThrownBy(() -> producer.request(Message.of("absent", "x"), TIMEOUT))
                .isInstanceOf(TopicNotFoundException.class);
        assertThatThrownBy(() -> producer.request(Message.of(topic, new byte[200_000]), TIMEOUT))
                .hasMessageContaining("maxMessageSize");
    }
}
