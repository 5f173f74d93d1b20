package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OpenTelemetryTest extends ClusterFixture {
    @RegisterExtension
    static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

    private final OpenTelemetryTracing tracing = new OpenTelemetryTracing(TELEMETRY.getOpenTelemetry());

    private static SpanData span(String name) {
        return await().until(
                        () -> TELEMETRY.getSpans().stream()
                                .filter(span -> span.getName().equals(name))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static String attribute(SpanData span, String name) {
        return span.getAttributes().get(AttributeKey.stringKey(name));
    }

    @Test
    void oneTraceRunsFromTheSenderIntoTheListener() {
        String topic = cluster.topic("traced", 1);
        CompletableFuture<String> current = new CompletableFuture<>();
        try (PharosClient traced = cluster.client().tracing(tracing).connect()) {
            Span checkout = TELEMETRY
                    .getOpenTelemetry()
                    .getTracer("shop")
                    .spanBuilder("checkout")
                    .startSpan();
            Producer sender = traced.producer().sendTimeout(TIMEOUT).start();
            SendReceipt receipt = Context.root()
                    .with(checkout)
                    .wrapSupplier(() -> sender.send(Message.of(topic, "x").withTag("paid")))
                    .get();
            var unused = traced.consumer("billing").subscribe(topic).listen(message -> {
                current.complete(Span.current().getSpanContext().getSpanId());
                throw new IOException("no bank");
            });

            SpanData send = span("send traced");
            SpanData process = span("process traced");
            assertThat(List.of(send, process))
                    .extracting(
                            SpanData::getKind,
                            SpanData::getParentSpanId,
                            span -> span.getStatus().getStatusCode())
                    .containsExactly(
                            tuple(SpanKind.PRODUCER, checkout.getSpanContext().getSpanId(), StatusCode.UNSET),
                            tuple(SpanKind.CONSUMER, send.getSpanId(), StatusCode.ERROR));
            assertThat(List.of(send, process))
                    .extracting(
                            span -> attribute(span, "messaging.system"),
                            span -> attribute(span, "messaging.message.id"),
                            span -> attribute(span, "messaging.rocketmq.message.tag"))
                    .containsOnly(tuple("rocketmq", receipt.messageId(), "paid"));
            assertThat(attribute(process, "messaging.consumer.group.name")).isEqualTo("billing");
            assertThat(attribute(process, "error.type")).isEqualTo("java.io.IOException");
            assertThat(current).isCompletedWithValue(process.getSpanId());
        }
    }

    @Test
    void pollLinksToItsProducersAndToleratesABrokenContext() {
        String topic = cluster.topic("polled", 1);
        String traceId = "0af7651916cd43dd8448eb211c80319c";
        producer.send(Message.of(topic, "x").withProperty("TRACE_CONTEXT", "00-" + traceId + "-b7ad6b7169203331-01"));
        producer.send(Message.of(topic, "y").withProperty("traceparent", "nonsense"));
        try (PharosClient traced = cluster.client().tracing(tracing).connect()) {
            List<ReceivedMessage> messages =
                    poll(traced.consumer("polling").subscribe(topic).startPolling(), 2);

            assertThat(span("receive polled").getLinks())
                    .extracting(link -> link.getSpanContext().getTraceId())
                    .containsExactly(traceId);
            assertThat(messages)
                    .extracting(message -> Span.fromContext(tracing.contextOf(message))
                            .getSpanContext()
                            .isValid())
                    .containsExactly(true, false);
        }
    }

    @Test
    void failedSendEndsItsSpan() {
        try (PharosClient traced = cluster.client().tracing(tracing).connect()) {
            Producer small = traced.producer().maxMessageBytes(1).start();

            assertThatThrownBy(() -> small.send(Message.of("large", "xx")))
                    .isInstanceOf(InvalidArgumentException.class);

            assertThat(span("send large").getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        }
    }
}
