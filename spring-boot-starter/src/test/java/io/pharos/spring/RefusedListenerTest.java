package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.junit.PharosExtension;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Startup and health follow what each kind of listener can fetch. */
class RefusedListenerTest extends StarterFixture {
    private static final int WRITE_ONLY = 2;
    private static final int READ_WRITE = 6;

    @RegisterExtension
    static final PharosExtension STRICT = new PharosExtension().withSetting("autoCreateSubscriptionGroup", "false");

    static class Pulls {
        @PharosListener(topics = "${topic}", group = "${group}")
        void on(String text) {}
    }

    static class Locks {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        void on(String text) {}
    }

    static class Broadcasts {
        @PharosListener(topics = "${topic}", group = "${group}", broadcast = true)
        void on(String text) {}
    }

    static class Pops {
        @PharosListener(topics = "${topic}", group = "${group}", pop = true)
        void on(String text) {}
    }

    static List<Class<?>> listeners() {
        return List.of(Pulls.class, Locks.class, Broadcasts.class, Pops.class);
    }

    private ApplicationContextRunner strict(Class<?> listener) {
        STRICT.withTopic(topic, 1, Map.of());
        return application.withBean(listener).withPropertyValues("pharos.name-server=" + STRICT.nameServer());
    }

    @Test
    void misspeltGroupFailsTheStartupOfAPopListener() {
        strict(Pops.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("pharos group create"));
    }

    @ParameterizedTest
    @MethodSource("listeners")
    void misspeltGroupShowsInTheHealthIfTheTopicAppearsLater(Class<?> listener) {
        application
                .withBean(listener)
                .withPropertyValues("pharos.name-server=" + STRICT.nameServer())
                .run(context -> {
                    STRICT.withTopic(topic, 1, Map.of());

                    HealthIndicator indicator = context.getBean(HealthIndicator.class);
                    await().untilAsserted(() -> assertThat(indicator.health().getDetails())
                            .containsEntry("listeners", Map.of(group, "failing")));
                });
    }

    @ParameterizedTest
    @MethodSource("listeners")
    void disabledGroupFailsTheStartup(Class<?> listener) throws IOException {
        ApplicationContextRunner runner = strict(listener);
        putGroup(false);
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining("responded with code 16"));
    }

    @ParameterizedTest
    @MethodSource("listeners")
    void writeOnlyTopicFailsTheStartup(Class<?> listener) throws IOException {
        ApplicationContextRunner runner = strict(listener);
        putGroup(true);
        setPermission(WRITE_ONLY);
        await().until(() -> STRICT.client().queues(topic).isEmpty());
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining("has no readable queue"));
    }

    @ParameterizedTest
    @MethodSource("listeners")
    void healthIsDownOnlyWhileTheListenerIsRefused(Class<?> listener) throws IOException {
        ApplicationContextRunner runner = strict(listener);
        putGroup(true);
        runner.run(context -> {
            HealthIndicator indicator = context.getBean(HealthIndicator.class);
            assertThat(indicator.health().getStatus())
                    .as("before the first message")
                    .isEqualTo(Status.UP);

            putGroup(false);
            await().until(() -> {
                // Ends a long poll that began before the change.
                context.getBean(PharosTemplate.class).send(topic, "x");
                return indicator.health().getStatus().equals(Status.DOWN);
            });
            assertThat(indicator.health().getDetails()).containsEntry("listeners", Map.of(group, "failing"));

            putGroup(true);
            await().until(() -> indicator.health().getStatus().equals(Status.UP));

            setPermission(WRITE_ONLY);
            await().until(() ->
                    String.valueOf(indicator.health().getDetails().get("error")).contains("no readable queue"));

            setPermission(READ_WRITE);
            await().until(() -> indicator.health().getStatus().equals(Status.UP));
        });
    }

    private void putGroup(boolean enabled) throws IOException {
        callBroker(new CreateGroups(List.of(new GroupConfig(
                group, enabled, true, true, false, 1, 16, 0, 1, true, 0, 15, Map.of(), new TreeMap<>()))));
    }

    private void setPermission(int permission) throws IOException {
        callBroker(new CreateTopic(
                new TopicConfig(topic, 1, 1, permission, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
    }

    private void callBroker(Request request) throws IOException {
        try (EventLoop timer = new EventLoop("test-timer");
                RemotingClient raw = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer)) {
            Command route = raw.call(STRICT.nameServer(), new GetRouteInfo(topic, true, false, null), TIMEOUT)
                    .join();
            String broker =
                    RouteCodec.decode(route.body()).brokers().get(0).addresses().get(0L);
            assertThat(raw.call(broker, request, TIMEOUT).join().code()).isZero();
        }
    }
}
