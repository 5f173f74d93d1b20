package io.pharos.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.samples.clinic.Visits;

class ListenerTest extends StarterFixture {
    static class Filtering {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}-tags", tags = "paid || last", ordered = true)
        void byTag(String text) {
            seen.add("tags " + text);
        }

        @PharosListener(topics = "${topic}", group = "${group}-sql", filter = "total > 10", pop = true, ordered = true)
        void bySql(byte[] body) {
            seen.add("sql " + new String(body, UTF_8));
        }
    }

    @Test
    void tagsAndSqlFiltersSelectMessages() {
        application.withBean(Filtering.class).run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            template.send(template.message(topic, "a").withTag("paid").withProperty("total", "1"));
            template.send(template.message(topic, "b".getBytes(UTF_8)).withProperty("total", "20"));
            template.send(template.message(topic, "c").withTag("last").withProperty("total", "30"));

            await().untilAsserted(() -> assertThat(context.getBean(Filtering.class).seen)
                    .containsExactlyInAnyOrder("tags a", "tags c", "sql b", "sql c"));
        });
    }

    static class Computed {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @PharosListener(
                topics = "#{{'${topic}', '${topic}-2'}}",
                group = "${group}",
                tags = "#{'pa' + 'id'}",
                concurrency = "#{1 + 1}")
        void on(ByteBuffer body, ReceivedMessage message) {
            seen.add(UTF_8.decode(body) + " " + message.text());
        }
    }

    @Test
    void expressionsAreEvaluatedAndBuffersAreNotConverted() {
        application.withBean(Computed.class).run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            template.send(
                    template.message(topic, UTF_8.encode("ab").position(1)).withTag("paid"));

            await().untilAsserted(() ->
                    assertThat(context.getBean(Computed.class).seen).containsExactly("b b"));
        });
    }

    abstract static class Base<T> {
        final List<T> seen = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}")
        void on(T payload) {
            seen.add(payload);
        }
    }

    static class Orders extends Base<Order> {}

    static class OrderLists extends Base<List<Order>> {}

    @Test
    void listParameterOfAnInheritedMethodReadsAJsonArrayInALazyApplication() {
        send("[" + order(1) + "," + order(2) + "]");

        application
                .withBean(OrderLists.class)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    assertThat(context.getBean(PharosListenerRegistry.class).isRunning(group))
                            .isTrue();
                    await().untilAsserted(() -> assertThat(context.getBean(OrderLists.class).seen)
                            .containsExactly(List.of(new Order(1), new Order(2))));
                });
    }

    interface Shipping {}

    static class Warehouse extends Orders implements Shipping {}

    static class LazyShipping {
        @Bean
        @Lazy
        Shipping shipping() {
            return new Warehouse();
        }
    }

    @Test
    void lazyBeanThatIsDeclaredByItsInterfaceListensOnceItIsCreated() {
        send(order(1));

        application.withUserConfiguration(LazyShipping.class).run(context -> {
            Warehouse warehouse = (Warehouse) context.getBean(Shipping.class);

            assertThat(context.getBean(PharosListenerRegistry.class).isRunning(group))
                    .isTrue();
            await().untilAsserted(() -> assertThat(warehouse.seen).containsExactly(new Order(1)));
        });
    }

    @Test
    void messagesWithThePropertiesOfAReceivedOneAreNotItsDuplicates() {
        String deduplicated = topic + "-dedup";
        PHAROS.withTopic(deduplicated, 1, Map.of("dedup.window", "1h"));
        application.run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            template.send(
                    Message.of(deduplicated, "order").withIdempotencyKey("42").withProperty("region", "eu"));
            ReceivedMessage order = read(deduplicated, 1).get(0);

            template.send(Message.of(deduplicated, "lamp").withPropertiesOf(order));
            template.send(Message.of(deduplicated, "desk")
                    .withProperty("region", "us")
                    .withPropertiesOf(order));
            Message byHand = Message.of(deduplicated, "order");
            for (Map.Entry<String, String> property : order.properties().entrySet()) {
                byHand = byHand.withProperty(property.getKey(), property.getValue());
            }
            template.send(byHand);

            assertThat(order.idempotencyKey()).hasValue("42");
            assertThat(read(deduplicated, 4).subList(1, 4))
                    .map(ReceivedMessage::properties)
                    .containsExactly(Map.of("region", "eu"), Map.of("region", "us"), Map.of("region", "eu"));
        });
    }

    @Test
    void callGoesThroughTheBeansProxy() {
        Orders target = new Orders();
        List<String> advised = new CopyOnWriteArrayList<>();
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.addAdvice((MethodInterceptor) call -> {
            advised.add(call.getMethod().getName());
            return call.proceed();
        });
        send(order(1));

        application.withBean(Orders.class, () -> (Orders) proxy.getProxy()).run(context -> {
            await().untilAsserted(() -> assertThat(target.seen).containsExactly(new Order(1)));
            assertThat(advised).contains("on");
        });
    }

    @Test
    void listenerFindsALateTopicInItsNamespaceAndDeadLettersThere() {
        application
                .withBean(Orders.class)
                .withPropertyValues("pharos.namespace=shop", "pharos.listener.max-retries=0")
                .run(context -> {
                    PharosTemplate template = context.getBean(PharosTemplate.class);
                    template.send(topic, "null");
                    template.send(topic, new Order(7));

                    await().untilAsserted(() ->
                            assertThat(context.getBean(Orders.class).seen).containsExactly(new Order(7)));
                    assertThat(read("%DLQ%shop%" + group, 1).get(0).allProperties())
                            .containsEntry("RETRY_TOPIC", "shop%" + topic)
                            .hasEntrySatisfying(
                                    ReceivedMessage.FAILURE_CAUSE,
                                    cause -> assertThat(cause).endsWith("the body is null"));
                });
    }

    static class Verbose {
        @PharosListener(topics = "${topic}", group = "${group}")
        void on(String text) {
            throw new IllegalStateException("缺货".repeat(1000));
        }
    }

    @Test
    void messageWithoutRoomForItsCauseStillBecomesADeadLetter() {
        application
                .withBean(Verbose.class)
                .withPropertyValues("pharos.listener.max-retries=0")
                .run(context -> {
                    context.getBean(PharosTemplate.class)
                            .send(Message.of(topic, "?").withProperty("p", "x".repeat(31_690)));

                    ReceivedMessage dead = read("%DLQ%" + group, 1).get(0);
                    assertThat(dead.text()).isEqualTo("?");
                    assertThat(dead.property(ReceivedMessage.FAILURE_CAUSE)).isEmpty();
                });
    }

    abstract static class SelfStopping {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @Autowired
        PharosListenerRegistry registry;

        void stopAfter(String group, String text) {
            registry.stop(group);
            seen.add(text);
        }
    }

    static class StopsPulling extends SelfStopping {
        @PharosListener(topics = "${topic}", group = "${group}", autoStartup = "false", ordered = true)
        void on(ReceivedMessage message) {
            stopAfter(registry.groups().iterator().next(), message.text());
        }
    }

    static class StopsPopping extends SelfStopping {
        @PharosListener(topics = "${topic}", group = "${group}", autoStartup = "false", pop = true, concurrency = "1")
        void on(ReceivedMessage message) {
            stopAfter(registry.groups().iterator().next(), message.text());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {StopsPulling.class, StopsPopping.class})
    void listenerCanStopItselfAndBeStartedAgain(Class<? extends SelfStopping> type) {
        send("first", "second");

        application
                .withBean(type)
                .withPropertyValues("pharos.listener.close-timeout=1h")
                .run(context -> {
                    SelfStopping listener = context.getBean(type);
                    assertThat(listener.registry.isRunning(group)).isFalse();

                    listener.registry.start(group);
                    await().untilAsserted(() -> assertThat(listener.seen).containsExactly("first"));
                    assertThat(listener.registry.isRunning(group)).isFalse();

                    listener.registry.start(group);
                    await().untilAsserted(() -> assertThat(listener.seen).containsExactly("first", "second"));
                    assertThatThrownBy(() -> listener.registry.stop("typo"))
                            .hasMessageContaining("use one of [" + group);
                });
    }

    static class StopsAndContinues {
        final CountDownLatch stopped = new CountDownLatch(2);
        final CompletableFuture<Void> released = new CompletableFuture<>();
        final List<String> done = new CopyOnWriteArrayList<>();

        @Autowired
        PharosListenerRegistry registry;

        @PharosListener(topics = "${topic}", group = "${group}")
        void pull(String group) {
            stopAndContinue(group);
        }

        @PharosListener(topics = "${topic}", group = "${group}-pop", pop = true)
        void pop(String group) {
            stopAndContinue(group + "-pop");
        }

        private void stopAndContinue(String group) {
            registry.stop(group);
            stopped.countDown();
            released.join();
            done.add(group);
        }
    }

    @Test
    void shutdownWaitsForACallThatHasStoppedItsListener() {
        send(group);
        application
                .withBean(StopsAndContinues.class)
                .withPropertyValues("pharos.listener.close-timeout=1m")
                .run(context -> {
                    StopsAndContinues listener = context.getBean(StopsAndContinues.class);
                    listener.stopped.await();

                    CompletableFuture<List<String>> doneAtStop = CompletableFuture.supplyAsync(() -> {
                        context.stop();
                        return List.copyOf(listener.done);
                    });
                    // These round trips outlast a stop that does not wait.
                    assertThat(read(topic, 1)).hasSize(1);
                    listener.released.complete(null);

                    assertThat(doneAtStop.join()).containsExactlyInAnyOrder(group, group + "-pop");
                });
    }

    static class Broadcast {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}, ${topic}-2", group = "${group}", broadcast = true)
        void on(String text) {
            seen.add(text);
        }
    }

    /** Spring 7 stops and starts a cached test context in this way. */
    @Test
    void everyInstanceReceivesABroadcastAfterARestartOfItsContext() {
        PHAROS.withTopic(topic + "-2", 1, Map.of());
        var runner = application.withBean(Broadcast.class);
        runner.run(first -> runner.run(second -> {
            first.stop();
            first.start();

            first.getBean(PharosTemplate.class).send(topic + "-2", "news");

            await().untilAsserted(() -> assertThat(List.of(first, second))
                    .allSatisfy(context ->
                            assertThat(context.getBean(Broadcast.class).seen).containsExactly("news")));
        }));
    }

    @Test
    void listenerInAPackageOfSpringIsFound() {
        send("checkup");
        application
                .withBean(Visits.class)
                .run(context -> assertThat(context.getBean(Visits.class).first)
                        .succeedsWithin(TIMEOUT)
                        .isEqualTo("checkup"));
    }

    static class Switched {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}", autoStartup = "false")
        void started(String text) {
            seen.add(text);
        }

        @PharosListener(topics = "${topic}", group = "${group}-stopped")
        void stopped(String text) {}
    }

    @Test
    void restartOfTheContextKeepsWhatTheApplicationHasStartedAndStopped() {
        application.withBean(Switched.class).run(context -> {
            PharosListenerRegistry registry = context.getBean(PharosListenerRegistry.class);
            registry.start(group);
            registry.stop(group + "-stopped");

            context.stop();
            assertThat(registry.isRunning(group)).isFalse();
            context.start();

            assertThat(registry.isRunning(group + "-stopped")).isFalse();
            send("again");
            await().untilAsserted(() ->
                    assertThat(context.getBean(Switched.class).seen).containsExactly("again"));
        });
    }
}
