package io.pharos.interop.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.instrumentation.rocketmqclient.v4_8.RocketMqTelemetry;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.pharos.admin.internal.message.MessageTracer;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.client.OpenTelemetryTracing;
import io.pharos.client.PharosClient;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import io.pharos.junit.PharosExtension;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.spring.autoconfigure.RocketMQAutoConfiguration;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Apache's client and Spring in the JVM of a test with {@code pharos-junit}, as applications use them. */
@Tag(Tags.INTEGRATION)
class EmbeddedApacheClientTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    @RegisterExtension
    static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

    @RegisterExtension
    static final PharosExtension PHAROS = new PharosExtension().withSetting("traceTopicEnable", "true");

    private static DefaultMQProducer apache;

    @BeforeAll
    @SuppressWarnings("deprecation") // OpenTelemetry's instrumentation is registered through this accessor.
    static void start() throws Exception {
        System.setProperty("rocketmq.log.root", "target/lab/EmbeddedApacheClientTest");
        apache = new DefaultMQProducer("apache", true, null);
        apache.setNamesrvAddr(PHAROS.nameServer());
        apache.setSendMsgTimeout(TIMEOUT_MILLIS);
        apache.setMqClientApiTimeout(TIMEOUT_MILLIS);
        apache.getDefaultMQProducerImpl()
                .registerSendMessageHook(
                        RocketMqTelemetry.create(TELEMETRY.getOpenTelemetry()).newTracingSendMessageHook());
        apache.start();
    }

    @AfterAll
    static void stop() {
        apache.shutdown();
    }

    private static Message message(String topic, String body) {
        return new Message(topic, body.getBytes(UTF_8));
    }

    @Test
    void oneTraceRunsFromApachesProducerToOurListener() throws Exception {
        PHAROS.withTopic("Traced");
        String id = apache.send(message("Traced", "x")).getMsgId();

        try (PharosClient client = PharosClient.builder(PHAROS.nameServer())
                .tracing(new OpenTelemetryTracing(TELEMETRY.getOpenTelemetry()))
                .connect()) {
            var unused = client.consumer("ours").subscribe("Traced").listen(message -> {});
            await().untilAsserted(() -> assertThat(span(SpanKind.CONSUMER)).isPresent());
        }

        assertThat(span(SpanKind.CONSUMER).orElseThrow().getParentSpanContext().getSpanId())
                .isEqualTo(span(SpanKind.PRODUCER).orElseThrow().getSpanId());
        try (AdminClient admin = new AdminClient(
                new AdminConfig(List.of(PHAROS.nameServer()), Duration.ofMinutes(1), null, null), Clock.system())) {
            await().untilAsserted(() -> assertThat(new MessageTracer(admin, null)
                            .trace("Traced", id, true)
                            .value()
                            .get(0)
                            .steps())
                    .anyMatch(step ->
                            step.event().equals("reported") && step.detail().contains("as producer group apache")));
        }
    }

    private static Optional<SpanData> span(SpanKind kind) {
        return TELEMETRY.getSpans().stream()
                .filter(span -> span.getKind() == kind && span.getName().contains("Traced"))
                .findFirst();
    }

    @Test
    void apachesRepeatsAreDeduplicated() throws Exception {
        PHAROS.withTopic("Once", 4, Map.of("dedup.window", "10m"));
        Message single = message("Once", "a");
        List<Message> batch = List.of(message("Once", "b"), message("Once", "c"));

        List<SendResult> first = List.of(apache.send(single), apache.send(batch));
        List<SendResult> second = List.of(
                apache.send(single, first.get(0).getMessageQueue()),
                apache.send(batch, first.get(1).getMessageQueue()));

        for (int i = 0; i < first.size(); i++) {
            assertThat(second.get(i)).usingRecursiveComparison().isEqualTo(first.get(i));
        }
        MessageQueue other = new MessageQueue(first.get(0).getMessageQueue());
        other.setQueueId((other.getQueueId() + 1) % 4);
        assertThatThrownBy(() -> apache.send(single, other)).hasMessageContaining("create a new message object");

        Message large = message("Once", "x".repeat(9_000));
        assertThat(apache.send(List.of(large)).getOffsetMsgId())
                .isEqualTo(apache.send(large).getOffsetMsgId());
    }

    @Test
    void messageThatApachesListenerRequeuesArrivesAgain() throws Exception {
        PHAROS.withTopic("Requeued", 1, Map.of("dedup.window", "10m"));
        apache.send(message("Requeued", "a"));
        AtomicInteger deliveries = new AtomicInteger();
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("requeuing");
        consumer.setNamesrvAddr(PHAROS.nameServer());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("Requeued", "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            if (deliveries.incrementAndGet() < 3) {
                assertThatCode(() -> apache.send(messages.get(0))).doesNotThrowAnyException();
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        try {
            await().until(() -> deliveries.get() == 3);
        } finally {
            consumer.shutdown();
        }
    }

    @Test
    void ourListenerRepliesToApachesRequest() throws Exception {
        PHAROS.withTopic("Asked");
        Producer replier = PHAROS.client().producer().start();
        var unused = PHAROS.client()
                .consumer("answering")
                .subscribe("Asked")
                .listen(request -> replier.reply(request, "re: " + request.text()));

        assertThat(apache.request(message("Asked", "1"), TIMEOUT_MILLIS).getBody())
                .asString(UTF_8)
                .isEqualTo("re: 1");
    }

    @Test
    void springsTimedMessageFollowsTheClock() {
        PHAROS.withTopic("Spring");
        try (AnnotationConfigApplicationContext spring = new AnnotationConfigApplicationContext()) {
            spring.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "test",
                            Map.of(
                                    "rocketmq.name-server",
                                    PHAROS.nameServer(),
                                    "rocketmq.producer.group",
                                    "spring",
                                    "rocketmq.producer.send-message-timeout",
                                    TIMEOUT_MILLIS)));
            spring.register(RocketMQAutoConfiguration.class);
            spring.refresh();
            spring.getBean(RocketMQTemplate.class).syncSendDelayTimeSeconds("Spring", "in an hour", 3_600);
        }

        PHAROS.advance(Duration.ofHours(1));

        assertThat(PHAROS.client()
                        .consumer("reader")
                        .subscribe("Spring")
                        .startPolling()
                        .poll(Duration.ofMinutes(1)))
                .extracting(ReceivedMessage::text)
                .containsExactly("in an hour");
    }
}
