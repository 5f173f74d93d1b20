package io.pharos.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.client.PharosClient;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.junit.PharosExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.test.context.support.TestPropertySourceUtils;

@SpringJUnitConfig
@TestPropertySource(properties = {"topic=orders", "rocketmq.name-server=127.0.0.1:1"})
@EmbeddedPharos(
        topics = "${topic}",
        queues = 2,
        topicAttributes = "dedup.window=10m",
        brokerProperties = "brokerName=embedded",
        nameServerProperty = "rocketmq.name-server")
class EmbeddedPharosTest {
    @Configuration
    static class Application {}

    @EmbeddedPharos(topics = "a")
    static class First {}

    static class Subclass extends First {}

    @EmbeddedPharos(topics = "b")
    static class Second {}

    @EmbeddedPharos(brokerProperties = "flushDiskType")
    static class Invalid {}

    @Test
    void serversHaveTheAnnotationsSettings(@Autowired PharosExtension servers, @Autowired Environment environment) {
        assertThat(environment.getProperty("rocketmq.name-server")).isEqualTo(servers.nameServer());
        assertThat(servers.client().queues("orders"))
                .hasSize(2)
                .allMatch(queue -> queue.brokerName().equals("embedded"));
        Producer producer =
                servers.client().producer().sendTimeout(Duration.ofMinutes(1)).start();
        Message order = Message.of("orders", "x").withIdempotencyKey("1");
        assertThat(producer.send(order).messageId())
                .isEqualTo(producer.send(order).messageId());
    }

    @Test
    void serversStopAfterTheApplicationsBeans() {
        GenericApplicationContext context = new GenericApplicationContext();
        customizer(First.class).customizeContext(context, null);
        List<String> events = new ArrayList<>();
        try (PharosClient client = PharosClient.builder(context.getEnvironment().getProperty("pharos.name-server"))
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            context.registerBean(DisposableBean.class, () -> () -> {
                client.checkConnection(List.of("a"));
                events.add("reached the servers");
            });
            context.refresh();
            context.close();

            assertThat(events).containsExactly("reached the servers");
            assertThatThrownBy(() -> client.checkConnection(List.of())).isInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void topicsAreCreatedInTheApplicationsNamespace() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.setEnvironment(new MockEnvironment().withProperty("pharos.namespace", "shop"));
            customizer(First.class).customizeContext(context, null);
            context.refresh();

            assertThat(context.getBean(PharosExtension.class).client().queues("shop%a"))
                    .hasSize(4);
        }
    }

    @Test
    void namedConnectionReachesTheEmbeddedServersUnlessTheTestSetsItsAddress() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.setEnvironment(new MockEnvironment()
                    .withProperty("pharos.connections.audit.nameServer", "127.0.0.1:1")
                    .withProperty("pharos.connections.own.name-server", "127.0.0.1:1"));
            TestPropertySourceUtils.addInlinedPropertiesToEnvironment(
                    context, "pharos.connections.own.name-server=127.0.0.1:2");
            customizer(First.class).customizeContext(context, null);
            context.refresh();

            assertThat(context.getEnvironment().getProperty("pharos.connections.audit.name-server"))
                    .isEqualTo(context.getBean(PharosExtension.class).nameServer());
            assertThat(context.getEnvironment().getProperty("pharos.connections.own.name-server"))
                    .isEqualTo("127.0.0.1:2");
        }
    }

    @Test
    void onlyEqualAnnotationsShareAContext() {
        assertThat(customizer(Subclass.class))
                .isEqualTo(customizer(First.class))
                .isNotEqualTo(customizer(Second.class));
        assertThat(customizer(Object.class)).isNull();
    }

    @Test
    void settingWithoutAValueIsRefused() {
        assertThatThrownBy(() -> customizer(Invalid.class).customizeContext(new GenericApplicationContext(), null))
                .hasMessage("@EmbeddedPharos has [flushDiskType] in brokerProperties; write key=value");
    }

    private static ContextCustomizer customizer(Class<?> test) {
        return new EmbeddedPharosCustomizerFactory().createContextCustomizer(test, List.of());
    }
}
