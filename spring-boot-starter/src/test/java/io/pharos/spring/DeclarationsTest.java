package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.TopicDescription;
import io.pharos.junit.PharosExtension;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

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
