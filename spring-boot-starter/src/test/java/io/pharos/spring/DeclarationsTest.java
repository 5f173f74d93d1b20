package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.LaneDescription;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.TopicDescription;
import io.pharos.broker.Broker;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.junit.PharosExtension;
import io.pharos.spring.internal.HeaderMapping;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.MessageHeaders;

class DeclarationsTest extends StarterFixture {
    @RegisterExtension
    static final PharosExtension STRICT = new PharosExtension().withSetting("autoCreateSubscriptionGroup", "false");

    static class Listener {
        @PharosListener(topics = "${topic}", group = "${group}")
        void on(String text) {}
    }

    private ApplicationContextRunner declaring(DeclaredTopic declared, int maxRetries) {
        return application
                .withBean("orders", DeclaredTopic.class, () -> declared)
                .withBean(DeclaredGroup.class, () -> DeclaredGroup.named(group).withMaxRetries(maxRetries))
                .withBean(Listener.class)
                .withPropertyValues(
                        "pharos.name-server=" + STRICT.nameServer(),
                        "pharos.namespace=shop",
                        "pharos.listener.missing-topics-fatal=true");
    }

    private void assertTopic(ApplicationContextRunner runner, int queues, Map<String, String> attributes) {
        runner.run(context -> {
            TopicDescription found = context.getBean(PharosAdmin.class).topics().describe("shop%" + topic);
            assertThat(found.queues()).hasSize(queues);
            assertThat(found.attributes()).containsAllEntriesOf(attributes);
            assertThat(context.getBean(PharosListenerRegistry.class).isRunning(group))
                    .isTrue();
        });
    }

    @Test
    void declarationsPrecedeTheListenersAndLaterOnesOnlyAdd() {
        DeclaredTopic declared = DeclaredTopic.named(topic);

        assertTopic(declaring(declared.withQueues(2), 3), 2, Map.of());
        assertTopic(
                declaring(declared.withQueues(3).withAttribute("dedup.window", "10m"), 3),
                3,
                Map.of("dedup.window", "10m"));
        assertTopic(
                declaring(declared.withQueues(1).withAttribute("dedup.window", "1m"), 5),
                3,
                Map.of("dedup.window", "10m"));
    }

    @Test
    void headerSetsATimeToLive() {
        var headers = new MessageHeaders(Map.of(PharosHeaders.TIME_TO_LIVE, Duration.ofMinutes(1)));

        assertThat(HeaderMapping.addTo(Message.of(topic, "x"), headers).timeToLive())
                .contains(Duration.ofMinutes(1));
    }

    @Test
    void topicKeepsMessagesForADeclaredGroupOfItsNamespace() {
        assertTopic(
                declaring(DeclaredTopic.named(topic).withTimeToLive("10m").keptFor("30d", group), 3),
                4,
                Map.of("message.ttl", "10m", "keep.groups", "shop%" + group, "keep.max.age", "30d"));
    }

    @Test
    @SuppressWarnings("try") // The second broker only has to run.
    void stoppedBrokerGetsTheDeclarationsWhenItReturns(@TempDir Path directory) throws Exception {
        PharosExtension servers = new PharosExtension().withTopic(topic, 1, Map.of());
        try (PharosAdmin admin = PharosAdmin.builder(servers.nameServer())
                .requestTimeout(TIMEOUT)
                .connect()) {
            BrokerNode second = secondBroker(servers, directory);
            try (Broker unused = second.launch()) {
                await().until(() -> servers.client().queues("SELF_TEST_TOPIC").size() == 2);
                admin.topics().create(topic, 1);
                admin.groups().create("earlier", 3, Map.of());
            }
            await().untilAsserted(() -> assertThatThrownBy(admin.topics()::list).hasMessageContaining("broker-b"));
            ApplicationContextRunner runner =
                    application.withPropertyValues("pharos.name-server=" + servers.nameServer());

            runner.withBean(
                            DeclaredTopic.class,
                            () -> DeclaredTopic.named("missing").withQueues(1))
                    .withBean(
                            DeclaredGroup.class,
                            () -> DeclaredGroup.named("earlier").withMaxRetries(9))
                    .run(context -> assertThat(context).hasNotFailed());
            assertThat(servers.client()
                            .groupSettings("earlier", List.of())
                            .orElseThrow()
                            .retryMaxTimes())
                    .isEqualTo(9);
            runner.withBean(
                            DeclaredTopic.class,
                            () -> DeclaredTopic.named(topic).withQueues(1))
                    .withBean(DeclaredGroup.class, () -> DeclaredGroup.named("later"))
                    .withBean(Listener.class)
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        try (Broker unused = second.launch()) {
                            await().ignoreExceptions()
                                    .until(() -> admin.groups().list().contains("later")
                                            && admin.topics()
                                                            .describe("missing")
                                                            .queues()
                                                            .size()
                                                    == 2);
                        }
                    });
        } finally {
            servers.stop();
        }
    }

    private static BrokerNode secondBroker(PharosExtension servers, Path directory) {
        return TestCluster.loneBroker(directory, "brokerName=broker-b", "namesrvAddr=" + servers.nameServer());
    }

    @Test
    @SuppressWarnings("try") // The second broker only has to run.
    void usedTopicGetsQueuesButNoBrokerGroups(@TempDir Path directory) throws Exception {
        PharosExtension servers = new PharosExtension().withTopic(topic, 2, Map.of());
        try (Broker unused = secondBroker(servers, directory).launch()) {
            await().until(() -> servers.client().queues("SELF_TEST_TOPIC").size() == 2);
            servers.client()
                    .producer()
                    .sendTimeout(TIMEOUT)
                    .start()
                    .send(Message.of(topic, "a").withOrderingKey("key"));

            for (int queues : List.of(2, 8)) {
                application
                        .withPropertyValues("pharos.name-server=" + servers.nameServer())
                        .withBean(
                                DeclaredTopic.class,
                                () -> DeclaredTopic.named(topic)
                                        .withQueues(queues)
                                        .withAttribute("dedup.window", "10m"))
                        .run(context -> {
                            TopicDescription found =
                                    context.getBean(PharosAdmin.class).topics().describe(topic);
                            assertThat(found.queues()).hasSize(queues);
                            assertThat(found.attributes()).containsEntry("dedup.window", "10m");
                        });
            }
        } finally {
            servers.stop();
        }
    }

    @Test
    void groupIsDeclaredWithOrder() {
        application
                .withBean(
                        DeclaredGroup.class,
                        () -> DeclaredGroup.named(group).withOrder().withMaxRetries(3))
                .withPropertyValues("pharos.name-server=" + STRICT.nameServer())
                .run(context -> assertThat(
                                context.getBean(PharosAdmin.class).groups().isOrdered(group))
                        .isTrue());
    }

    static class Relay {
        final CompletableFuture<ReceivedMessage> relayed = new CompletableFuture<>();
        private final PharosTemplate template;

        Relay(PharosTemplate template) {
            this.template = template;
        }

        @PharosListener(topics = "${topic}", group = "${group}-canary")
        void on(ReceivedMessage message) {
            if (message.text().equals("first")) {
                template.send(Message.of(message.topic(), "second"));
            } else {
                relayed.complete(message);
            }
        }
    }

    @Test
    void declaredLaneGetsTheMessagesThatInheritItsMark() {
        declaring(DeclaredTopic.named(topic).withQueues(1), 3)
                .withBean(
                        "lane",
                        DeclaredGroup.class,
                        () -> DeclaredGroup.named(group + "-canary").asLaneOf(group, "env", "gray"))
                .withBean(Relay.class)
                .withPropertyValues("pharos.inherit-properties=env")
                .run(context -> {
                    await().untilAsserted(() -> assertThat(
                                    context.getBean(PharosAdmin.class).groups().lanes("shop%" + group))
                            .map(LaneDescription::state)
                            .containsExactly("base", "open"));
                    context.getBean(PharosTemplate.class)
                            .send(Message.of(topic, "first").withProperty("env", "gray"));

                    assertThat(context.getBean(Relay.class)
                                    .relayed
                                    .get(1, TimeUnit.MINUTES)
                                    .properties())
                            .containsEntry("env", "gray");
                });
    }

    @Test
    void invalidDeclarationIsNamed() {
        DeclaredTopic declared = DeclaredTopic.named(topic);
        for (DeclaredTopic invalid : List.of(
                declared.withQueues(0),
                declared.withAttribute("dedup.window", "soon"),
                declared.withConnection("other"))) {
            declaring(invalid, 3)
                    .run(context -> assertThat(context).getFailure().hasMessageContaining("the bean [orders]"));
        }
    }

    @Test
    void autoCreateCanBeTurnedOff() {
        application
                .withBean(DeclaredTopic.class, () -> DeclaredTopic.named(topic + "-2"))
                .withPropertyValues("pharos.admin.auto-create=false")
                .run(context -> assertThat(
                                context.getBean(PharosAdmin.class).topics().list())
                        .contains(topic)
                        .doesNotContain(topic + "-2"));
    }
}
