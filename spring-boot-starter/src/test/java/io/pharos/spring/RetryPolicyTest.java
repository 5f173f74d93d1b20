package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.client.consumer.RetryAfterException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetryPolicyTest extends StarterFixture {
    abstract static class Failing {
        final AtomicInteger calls = new AtomicInteger();

        volatile RuntimeException failure = new IllegalStateException("the warehouse is closed");

        void fail() {
            calls.incrementAndGet();
            throw failure;
        }
    }

    static class Unordered extends Failing {
        @PharosListener(topics = "${topic}", group = "${group}")
        void on(String text) {
            fail();
        }
    }

    static class Ordered extends Failing {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        void on(String text) {
            fail();
        }
    }

    static class Popping extends Failing {
        @PharosListener(topics = "${topic}", group = "${group}", pop = true)
        void on(String text) {
            fail();
        }
    }

    static class WithOwnLimit extends Failing {
        @PharosListener(topics = "${topic}", group = "${group}", maxRetries = "16")
        void on(String text) {
            fail();
        }
    }

    static Stream<Arguments> cases() {
        return Stream.of(
                Arguments.of(Unordered.class, 20, 21),
                Arguments.of(Ordered.class, 2, 3),
                Arguments.of(Ordered.class, 16, 17),
                Arguments.of(Popping.class, 20, 21),
                Arguments.of(WithOwnLimit.class, 2, 17));
    }

    /** With the default delays, these retries would take hours. */
    @ParameterizedTest
    @MethodSource("cases")
    void listenerFollowsTheDeclaredPolicy(Class<? extends Failing> listener, int limit, int calls) {
        application
                .withBean(listener)
                .withBean(
                        DeclaredGroup.class,
                        () -> DeclaredGroup.named(group).withMaxRetries(limit).withBackoff("1ms..4ms"))
                .withPropertyValues("pharos.listener.local-retry-delay=1s", "pharos.listener.pop-retry-delay=10s")
                .run(context -> {
                    send("job");

                    assertThat(read("%DLQ%" + group, 1)).hasSize(1);
                    assertThat(context.getBean(listener).calls).hasValue(calls);
                });
    }

    @ParameterizedTest
    @ValueSource(classes = {Unordered.class, Ordered.class, Popping.class})
    void requestedDelayReplacesTheBackoffButNotTheLimit(Class<? extends Failing> listener) {
        application
                .withBean(listener)
                .withBean(
                        DeclaredGroup.class,
                        () -> DeclaredGroup.named(group).withMaxRetries(2).withBackoff("1h"))
                .run(context -> {
                    context.getBean(listener).failure = new RetryAfterException(Duration.ofMillis(5));
                    send("job");

                    assertThat(read("%DLQ%" + group, 1)).hasSize(1);
                    assertThat(context.getBean(listener).calls).hasValue(3);
                });
    }

    @Test
    void badBackoffIsRefusedWithTheAcceptedForms() {
        assertThatThrownBy(() -> DeclaredGroup.named(group).withBackoff("1-5")).hasMessageContaining("such as 1s..10m");
    }
}
