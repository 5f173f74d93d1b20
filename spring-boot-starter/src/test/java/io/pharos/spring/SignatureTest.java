package io.pharos.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.message.ReceivedMessage;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Positive;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.validation.ValidationAutoConfiguration;
import org.springframework.core.convert.converter.Converter;
import org.springframework.format.annotation.DateTimeFormat;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageBuilder;

class SignatureTest extends StarterFixture {
    private static final String UNREADABLE =
            "pharos.listener.dead-letter-on=" + MessageConversionException.class.getName();

    abstract static class Recorder {
        final List<Object> seen = new CopyOnWriteArrayList<>();
    }

    static class WithHeaders extends Recorder {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        void on(
                @Header("total") int total,
                @Payload Order order,
                @Header(name = "region", defaultValue = "eu") String region,
                @Header("note") Optional<String> note,
                @Header(name = PharosHeaders.TAG, required = false) @Nullable String tag,
                @Header(PharosHeaders.KEYS) List<String> keys,
                @Headers Map<String, Object> all) {
            seen.addAll(
                    List.of(order, total, region, note, String.valueOf(tag), keys, all.containsKey(PharosHeaders.TAG)));
            seen.add(String.valueOf(all.get(PharosHeaders.RECEIVED_TOPIC)));
        }
    }

    @Test
    void headersAreConvertedAndAMissingOrWrongOneIsFatal() {
        application.withBean(WithHeaders.class).withPropertyValues(UNREADABLE).run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            var message = template.message(topic, new Order(1));
            template.send(message);
            template.send(message.withProperty("total", "many"));
            template.send(message.withProperty("total", "7")
                    .withKeys("a", "b")
                    .withProperty(PharosHeaders.TAG, "forged")
                    .withProperty(PharosHeaders.RECEIVED_TOPIC, "forged"));

            await().untilAsserted(() -> assertThat(context.getBean(WithHeaders.class).seen)
                    .containsExactly(new Order(1), 7, "eu", Optional.empty(), "null", List.of("a", "b"), false, topic));
            assertThat(causes(2))
                    .satisfiesExactly(
                            cause -> assertThat(cause).contains("has no header [total]"),
                            cause -> assertThat(cause).contains("cannot read the header [total] as int"));
        });
    }

    record Sku(String code, boolean converted) {}

    static class SkuConverter implements Converter<String, Sku> {
        @Override
        public Sku convert(String code) {
            return new Sku(code, true);
        }
    }

    static class AsInSpring extends Recorder {
        @PharosListener(topics = "${topic}", group = "${group}")
        void on(
                @Header(name = "currency", defaultValue = "${shop.currency}") String currency,
                @Header(name = "limit", defaultValue = "#{6 * 7}") int limit,
                @Header("${shop.header}") byte[] bytes,
                @Header("day") LocalDate day,
                @Header("due") @DateTimeFormat(pattern = "dd.MM.yyyy") LocalDate due,
                @Header("sku") Sku sku,
                Message<String> message) {
            seen.addAll(List.of(currency, limit, new String(bytes, UTF_8), day, due, sku));
        }

        @PharosListener(topics = "${topic}", group = "${group}-absent")
        void absent(
                @Header(name = "gift", required = false) boolean gift,
                @Header("note") @Nullable String note,
                @Header(MessageHeaders.TIMESTAMP) long timestamp,
                @Header(PharosHeaders.ORDERING_KEY) String key) {
            seen.add(List.of(gift, String.valueOf(note), timestamp > 0, key));
        }
    }

    @Test
    void headersHaveSpringsPlaceholdersAndConversions() {
        LocalDate day = LocalDate.of(2030, 3, 4);
        application
                .withBean(AsInSpring.class)
                .withBean(SkuConverter.class)
                .withPropertyValues("shop.currency=CHF", "shop.header=raw")
                .run(context -> {
                    context.getBean(PharosTemplate.class)
                            .send(
                                    topic,
                                    MessageBuilder.withPayload("x")
                                            .setHeader("raw", "1,2 für".getBytes(UTF_8))
                                            .setHeader("day", day)
                                            .setHeader("due", "04.03.2030")
                                            .setHeader("sku", "lamp")
                                            .setHeader(PharosHeaders.ORDERING_KEY, "customer")
                                            .build());

                    await().untilAsserted(() -> assertThat(context.getBean(AsInSpring.class).seen)
                            .containsExactlyInAnyOrder(
                                    "CHF",
                                    42,
                                    "1,2 für",
                                    day,
                                    day,
                                    new Sku("lamp", true),
                                    List.of(false, "null", true, "customer")));
                });
    }

    static class OrderedResults {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        @SendTo("${topic}-single")
        String single(String text) {
            return text;
        }

        @PharosListener(topics = "${topic}", group = "${group}-batch", ordered = true, batch = true, maxBatchSize = "3")
        @SendTo("${topic}-batch")
        List<String> batch(List<String> texts) {
            return texts;
        }
    }

    @Test
    void resultsOfAnOrderedListenerStayInOrder() {
        String[] texts = IntStream.range(0, 12).mapToObj(Integer::toString).toArray(String[]::new);
        send(texts);
        PHAROS.withTopic(topic + "-single", 4, Map.of()).withTopic(topic + "-batch", 4, Map.of());
        application.withBean(OrderedResults.class).run(context -> {
            for (String suffix : List.of("-single", "-batch")) {
                List<ReceivedMessage> results = read(topic + suffix, texts.length);
                assertThat(results).map(ReceivedMessage::text).containsExactly(texts);
                assertThat(results)
                        .map(ReceivedMessage::queue)
                        .containsOnly(results.get(0).queue());
            }
            assertThat(read(topic + "-single", 1).get(0).orderingKey()).hasValue("key");
        });
    }

    private List<String> causes(int count) {
        return read("%DLQ%" + group, count).stream()
                .map(dead -> dead.property(ReceivedMessage.FAILURE_CAUSE).orElseThrow())
                .toList();
    }

    record Payment(@Positive int id) {}

    static class Validates extends Recorder {
        @PharosListener(topics = "${topic}", group = "${group}", deadLetterOn = MessageConversionException.class)
        void on(@Payload @Valid Payment payment) {
            seen.add(payment);
        }
    }

    static class ValidatesBatch extends Recorder {
        @PharosListener(
                topics = "${topic}",
                group = "${group}",
                batch = true,
                deadLetterOn = MessageConversionException.class)
        void on(List<Message<@Valid Payment>> payments, @Header(PharosHeaders.RECEIVED_OFFSET) List<Long> offsets) {
            assertThat(offsets).hasSameSizeAs(payments);
            payments.forEach(payment -> seen.add(payment.getPayload()));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Validates.class, ValidatesBatch.class})
    void invalidPayloadBecomesADeadLetterAtOnceAndSparesItsNeighbours(Class<? extends Recorder> type) {
        send(order(1), order(-77), "not JSON", order(2));
        application
                .withBean(type)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("add spring-boot-starter-validation"));

        application
                .withConfiguration(AutoConfigurations.of(ValidationAutoConfiguration.class))
                .withBean(type)
                .run(context -> {
                    await().untilAsserted(() -> assertThat(context.getBean(type).seen)
                            .containsExactlyInAnyOrder(new Payment(1), new Payment(2)));
                    assertThat(causes(2))
                            .anySatisfy(cause -> assertThat(cause)
                                    .contains("the payload is invalid: id ")
                                    .doesNotContain("-77"))
                            .anySatisfy(cause -> assertThat(cause).contains("cannot read the body"));
                });
    }

    static class Forwards {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        @SendTo("${topic}-out")
        @Nullable
        Message<Order> on(Message<Order> message) {
            int id = message.getPayload().id();
            return id == 0
                    ? null
                    : MessageBuilder.withPayload(new Order(id + 1))
                            .copyHeaders(message.getHeaders())
                            .build();
        }
    }

    @Test
    void forwardedMessageKeepsItsHeadersButIsNoDuplicate() {
        application.withBean(Forwards.class).run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            template.send(topic, new Order(0));
            template.send(
                    topic,
                    MessageBuilder.withPayload(new Order(1))
                            .setHeader("total", 7)
                            .setHeader(PharosHeaders.TAG, "paid")
                            .setHeader(PharosHeaders.KEYS, "k")
                            .setHeader(PharosHeaders.ORDERING_KEY, "customer")
                            .setHeader(PharosHeaders.IDEMPOTENCY_KEY, "once")
                            .build());

            assertThat(read(topic, 2).get(1).idempotencyKey()).hasValue("once");
            assertThat(read(topic + "-out", 1)).singleElement().satisfies(forwarded -> {
                assertThat(forwarded.text()).isEqualTo(order(2));
                assertThat(forwarded.properties()).isEqualTo(Map.of("total", "7"));
                assertThat(forwarded.tag()).hasValue("paid");
                assertThat(forwarded.orderingKey()).hasValue("customer");
                assertThat(forwarded.keys()).containsExactly("k");
                assertThat(forwarded.idempotencyKey()).isEmpty();
            });
            assertThatThrownBy(() -> template.send(
                            topic,
                            MessageBuilder.withPayload("x")
                                    .setHeader("raw", new byte[1])
                                    .build()))
                    .hasMessageContaining("the header [raw] is a byte[]");
        });
    }

    @Test
    void templateReplacesAndCancelsTimersByName() {
        application.run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            template.send(
                    template.message(topic, "cancelled").withTimerName("a").withDelay(Duration.ofHours(1)));
            template.send(template.message(topic, "replaced").withTimerName("b").withDelay(Duration.ofHours(1)));
            template.send(
                    topic,
                    MessageBuilder.withPayload("now")
                            .setHeader(PharosHeaders.TIMER_NAME, "b")
                            .setHeader(PharosHeaders.DELAY, Duration.ZERO)
                            .build());

            assertThat(template.cancelTimer(topic, "a")).isTrue();
            assertThat(read(topic, 1)).singleElement().satisfies(message -> {
                assertThat(message.text()).isEqualTo("now");
                assertThat(message.timerName()).hasValue("b");
                assertThat(message.properties()).isEmpty();
            });
            assertThat(template.cancelTimer(topic, "b")).isFalse();
        });
    }

    static class ForwardsBatch {
        @PharosListener(topics = "${topic}", group = "${group}", batch = true, ordered = true, maxRetries = "0")
        @SendTo("${topic}-out")
        List<String> on(List<String> texts) {
            return texts.stream().map(text -> text.repeat(4)).toList();
        }
    }

    @Test
    void batchSendsEachElementAndAFailedSendFailsItsMessage() {
        send("a", "long", "b");
        application
                .withBean(ForwardsBatch.class)
                .withPropertyValues("pharos.producer.max-message-size=8B")
                .run(context -> {
                    assertThat(read("%DLQ%" + group, 1))
                            .map(ReceivedMessage::text)
                            .containsExactly("long");
                    await().untilAsserted(() -> assertThat(read(topic + "-out", 2))
                            .map(ReceivedMessage::text)
                            .contains("aaaa", "bbbb"));
                });
    }

    static class Replies extends Recorder {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        Order on(Order order) {
            seen.add(order.id());
            return new Order(order.id() * 2);
        }
    }

    @Test
    void returnValueAnswersARequestAndAPlainMessageIsNotRetried() {
        send(order(1));
        application.withBean(Replies.class).run(context -> {
            assertThat(context.getBean(PharosTemplate.class).request(topic, new Order(21), Order.class, TIMEOUT))
                    .isEqualTo(new Order(42));
            assertThat(context.getBean(Replies.class).seen).containsExactly(1, 21);
        });
    }

    /** As an entity that cannot be read outside its transaction. */
    record Detached(int id) {
        @Override
        public int id() {
            throw new IllegalStateException("no session");
        }
    }

    static class Saves extends Recorder {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        Detached on(Order order) {
            seen.add(order.id());
            return new Detached(order.id());
        }
    }

    @Test
    void returnValueThatCannotBeConvertedDoesNotRepeatTheWork() {
        send(order(1), order(2));
        application.withBean(Saves.class).run(context -> {
            await().until(() -> context.getBean(Saves.class).seen.contains(2));
            assertThat(context.getBean(Saves.class).seen).containsExactly(1, 2);
        });
    }
}
