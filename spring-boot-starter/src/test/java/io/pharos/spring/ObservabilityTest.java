package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.junit.PharosExtension;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.FilteredClassLoader;

class ObservabilityTest extends StarterFixture {
    static class Listeners {
        @PharosListener(topics = "${topic}", group = "pulling")
        void pull(String text) {}

        @PharosListener(topics = "${topic}", group = "popping", pop = true)
        void pop(String text) {}
    }

    @Test
    void sendsAndBothKindsOfListenerAreMeasured() {
        MeterRegistry meters = new SimpleMeterRegistry();
        application
                .withBean(MeterRegistry.class, () -> meters)
                .withBean(Listeners.class)
                .run(context -> {
                    context.getBean(PharosTemplate.class).send(topic, "x");

                    await().ignoreExceptions().untilAsserted(() -> {
                        assertThat(meters.get("pharos.producer.messages")
                                        .counter()
                                        .count())
                                .isEqualTo(1);
                        assertThat(List.of("pulling", "popping"))
                                .allMatch(group -> meters.get("pharos.consumer.listener")
                                                .tags("group", group, "topic", topic, "result", "success")
                                                .timer()
                                                .count()
                                        == 1);
                    });
                });
    }

    @Test
    void healthGoesDownWithTheServersAlthoughTheirRoutesAreCached() {
        PharosExtension servers = new PharosExtension().withTopic(topic);
        try {
            application
                    .withBean(Listeners.class)
                    .withPropertyValues("pharos.name-server=" + servers.nameServer())
                    .run(context -> {
                        HealthIndicator indicator = context.getBean("pharosHealthIndicator", HealthIndicator.class);
                        context.getBean(PharosListenerRegistry.class).stop("pulling");
                        assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
                        assertThat(indicator.health().getDetails())
                                .containsEntry("listeners", Map.of("pulling", "stopped", "popping", "running"));

                        servers.stop();

                        Health health = indicator.health();
                        assertThat(health.getStatus()).isEqualTo(Status.DOWN);
                        assertThat(health.getDetails().get("error")).asString().contains("did not respond");
                    });
        } finally {
            servers.stop();
        }
    }

    @Test
    void healthIsDownWhenNoBrokerHasATopic() {
        application
                .withPropertyValues("pharos.health.topics=" + topic + ",absent")
                .run(context -> {
                    Health health = context.getBean(HealthIndicator.class).health();
                    assertThat(health.getStatus()).isEqualTo(Status.DOWN);
                    assertThat(health.getDetails().get("error")).asString().contains("absent");
                });
    }

    @ParameterizedTest
    @CsvSource({"false, true, 0", "off, on, 0", "NO, '', 0", "0, 1, 0", "'', off, 0", "on, off, 1", "'', '', 1"})
    void healthIndicatorFollowsBootsTruthValues(String own, String defaults, int indicators) {
        application
                .withPropertyValues(
                        "management.health.pharos.enabled=" + own, "management.health.defaults.enabled=" + defaults)
                .run(context -> assertThat(context.getBeansOfType(HealthIndicator.class))
                        .hasSize(indicators));
    }

    @Test
    void healthAndMetricsAreOptional() {
        application
                .withClassLoader(new FilteredClassLoader(HealthIndicator.class, MeterRegistry.class))
                .run(context -> assertThat(context)
                        .hasSingleBean(PharosTemplate.class)
                        .doesNotHaveBean(HealthIndicator.class)
                        .doesNotHaveBean(ClientMetrics.class));
    }
}
