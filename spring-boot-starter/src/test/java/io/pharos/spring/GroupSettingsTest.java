package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.handler.annotation.SendTo;

/** Declarations for groups that exist, and listeners that consume as their group needs. */
@Tag(Tags.INTEGRATION)
class GroupSettingsTest extends StarterFixture {
    private static final String KEYS = "key.max.inflight";

    private final PharosAdmin admin =
            PharosAdmin.builder(PHAROS.nameServer()).requestTimeout(TIMEOUT).connect();

    @AfterEach
    void close() {
        admin.close();
    }

    private GroupConfig settings(String name) {
        return PHAROS.client().groupSettings(name, List.of()).orElseThrow();
    }

    /** Without keys, the retry of a key's first message would come last. */
    static class Stages {
        final List<ReceivedMessage> seen = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}")
        @SendTo("${topic}-2")
        String first(ReceivedMessage message) {
            if (message.text().endsWith("0") && message.retries() == 0) {
                throw new IllegalStateException("not yet");
            }
            return message.text();
        }

        @PharosListener(topics = "${topic}-2", group = "${group}-2", batch = true, maxBatchSize = "100")
        @SendTo("${topic}-3")
        List<String> second(List<String> texts) {
            return texts.stream()
                    .sorted(Comparator.reverseOrder())
                    .map(text -> text + "!")
                    .toList();
        }

        @PharosListener(topics = "${topic}-3", group = "${group}-3")
        void third(ReceivedMessage message) {
            seen.add(message);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysDeclaredForExistingGroupsKeepTheOrderThroughStages(boolean byProperty) {
        ApplicationContextRunner runner = application.withBean(Stages.class);
        for (String name : List.of(group, group + "-2", group + "-3")) {
            admin.groups().create(name, 5, Map.of());
            DeclaredGroup keyed = DeclaredGroup.named(name).withAttribute(KEYS, "1");
            runner = runner.withBean(
                    name, DeclaredGroup.class, () -> byProperty ? keyed.withAttribute("key.property", "order") : keyed);
        }
        List<String> keys = List.of("a", "b", "c");
        runner.run(context -> {
            for (int i = 0; i < 30; i++) {
                String key = keys.get(i % 3);
                Message message = Message.of(topic, key + i / 3);
                context.getBean(PharosTemplate.class)
                        .send(byProperty ? message.withProperty("order", key) : message.withOrderingKey(key));
            }
            List<ReceivedMessage> seen = context.getBean(Stages.class).seen;
            await().untilAsserted(() -> assertThat(seen).hasSize(30));
            keys.forEach(key -> assertThat(seen)
                    .filteredOn(message -> message.orderingKey().equals(Optional.of(key)))
                    .map(ReceivedMessage::text)
                    .hasSize(10)
                    .allMatch(text -> text.startsWith(key))
                    .isSorted());
        });
        assertThat(settings(group).retryMaxTimes()).isEqualTo(5);
    }

    static class Plain {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}")
        void on(String text) {
            seen.add(text);
        }
    }

    @Test
    void eachInstanceOfABroadcastGroupGetsEveryMessage() {
        admin.groups().create(group, 16, Map.of("pop.broadcast", "true"));
        ApplicationContextRunner instance = application.withBean(Plain.class);
        instance.run(one -> instance.run(other -> {
            send("a", "b");
            List.of(one, other)
                    .forEach(context -> await().untilAsserted(() ->
                            assertThat(context.getBean(Plain.class).seen).containsExactlyInAnyOrder("a", "b")));
        }));
    }

    @Test
    void existingGroupBecomesALaneAndFollowsItsDeclaration() {
        admin.groups().create(group, 16, Map.of());
        String base = group + "-base";
        DeclaredGroup named = DeclaredGroup.named(group).withMaxRetries(3);
        for (DeclaredGroup lane :
                List.of(named.asLaneOf(base, 10), named.asLaneOf(base, 50), named.asLaneOf(base, "env", "gray"))) {
            application
                    .withBean("lane", DeclaredGroup.class, () -> lane)
                    .withBean("base", DeclaredGroup.class, () -> DeclaredGroup.named(base))
                    .run(context -> assertThat(context).hasNotFailed());
            assertThat(settings(group).attributes()).containsAllEntriesOf(lane.attributes());
            assertThat(settings(group).retryMaxTimes()).isEqualTo(3);
        }
    }

    @Test
    void declarationThatCannotHaveItsEffectFailsTheStartup() {
        admin.groups().create(group, 16, Map.of("pop.broadcast", "true"));
        ApplicationContextRunner keyed = application.withBean(
                DeclaredGroup.class, () -> DeclaredGroup.named(group).withAttribute(KEYS, "1"));
        keyed.run(context -> assertThat(context).getFailure().hasMessageContaining("pop.broadcast"));

        ApplicationContextRunner passive = keyed.withPropertyValues("pharos.admin.auto-create=false");
        passive.run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("pharos group update " + group + " --attribute key.max.inflight=1"));
        admin.groups().updateAttributes(group, Map.of(KEYS, "1"), Set.of("pop.broadcast"));
        passive.run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void applicationThatMayNotCreateLeavesNoGroupBehind() {
        application
                .withBean(DeclaredGroup.class, () -> DeclaredGroup.named(group).withAttribute(KEYS, "1"))
                .withPropertyValues("pharos.admin.auto-create=false")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("'create'"));
        assertThat(admin.groups().list()).doesNotContain(group);
    }

    static class Ordered {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        void on(ReceivedMessage message) {
            if (message.text().equals("a") && message.retries() == 0) {
                throw new IllegalStateException("not yet");
            }
            seen.add(message.text());
        }
    }

    @Test
    void orderedListenerKeepsMessagesWithoutAKeyInOrder() {
        admin.groups().create(group, 16, Map.of(KEYS, "1"));
        application
                .withBean(Ordered.class)
                .withPropertyValues("pharos.listener.retry-delay=500ms")
                .run(context -> {
                    List.of("a", "b", "c")
                            .forEach(text ->
                                    context.getBean(PharosTemplate.class).send(topic, text));
                    List<String> seen = context.getBean(Ordered.class).seen;
                    await().until(() -> seen.size() >= 3);
                    assertThat(seen).containsExactly("a", "b", "c");
                });
    }

    static class Broadcasting {
        @PharosListener(topics = "${topic}", group = "${group}", broadcast = true)
        void on(String text) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Ordered.class, Broadcasting.class})
    void listenerThatContradictsItsGroupFailsTheStartup(Class<?> listener) {
        admin.groups().create(group, 16, Map.of(KEYS, "4"));
        application
                .withBean(listener)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("'pharos group update " + group));
    }

    /** Its backlog fails until the topic has grown, and has got newer messages. */
    static class Lagging {
        final List<String> seen = new CopyOnWriteArrayList<>();
        final AtomicInteger failuresLeft = new AtomicInteger(Integer.MAX_VALUE);

        @PharosListener(topics = "${topic}", group = "${group}", ordered = true, maxRetries = "100000")
        void on(String text) {
            if (text.startsWith("old") && failuresLeft.decrementAndGet() > 0) {
                throw new IllegalStateException("not yet");
            }
            seen.add(text);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void declaredQueuesAreAddedInOrder(boolean hasRunBefore) {
        if (hasRunBefore) {
            send("earlier");
            application
                    .withBean(Lagging.class)
                    .run(previous -> await().until(
                                    () -> !previous.getBean(Lagging.class).seen.isEmpty()));
        }
        List<String> keys = List.of("a", "b", "c", "d", "e", "f");
        try (var producer = PHAROS.client().producer().sendTimeout(TIMEOUT).start()) {
            keys.forEach(key -> producer.send(Message.of(topic, "old " + key).withOrderingKey(key)));
        }
        application
                .withBean(Lagging.class)
                .withBean(DeclaredTopic.class, () -> DeclaredTopic.named(topic).withQueues(8))
                .run(context -> {
                    assertThat(admin.topics().describe(topic).queues()).hasSize(8);
                    PharosTemplate template = context.getBean(PharosTemplate.class);
                    assertThat(keys.stream()
                                    .map(key -> template.send(Message.of(topic, "new " + key)
                                                    .withOrderingKey(key))
                                            .queue())
                                    .distinct())
                            .hasSizeGreaterThan(1);
                    Lagging listener = context.getBean(Lagging.class);
                    listener.failuresLeft.set(200);

                    await().until(() -> listener.seen.size() >= 2 * keys.size());
                    keys.forEach(key -> assertThat(listener.seen).containsSubsequence("old " + key, "new " + key));
                });
    }
}
