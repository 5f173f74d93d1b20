package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.pharos.client.consumer.Acknowledgment;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.testkit.TestPorts;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.scheduling.annotation.Async;

/** A mistake fails the startup, with its cause and a remedy. */
class StartupErrorsTest extends StarterFixture {
    static class Returns {
        @PharosListener(topics = "t", group = "g")
        CompletableFuture<String> on(String text) {
            return CompletableFuture.completedFuture(text);
        }
    }

    static class Asynchronous {
        @PharosListener(topics = "t", group = "g")
        @Async
        void on(String text) {}
    }

    static class TwoPayloads {
        @PharosListener(topics = "t", group = "g")
        void on(String first, String second) {}
    }

    static class BatchWithoutList {
        @PharosListener(topics = "t", group = "g", batch = true)
        void on(String text) {}
    }

    static class ListWithoutBatch {
        @PharosListener(topics = "t", group = "g")
        void on(List<ReceivedMessage> messages) {}
    }

    static class TagsAndFilter {
        @PharosListener(topics = "t", group = "g", tags = "a", filter = "b > 1")
        void on(String text) {}
    }

    static class PoppedBroadcast {
        @PharosListener(topics = "t", group = "g", pop = true, broadcast = true)
        void on(String text) {}
    }

    static class LargePop {
        @PharosListener(topics = "t", group = "g", pop = true, batch = true, maxBatchSize = "33")
        void on(List<String> texts) {}
    }

    static class NoNumber {
        @PharosListener(topics = "t", group = "g", concurrency = "many")
        void on(String text) {}
    }

    static class UnknownPlaceholder {
        @PharosListener(topics = "${missing}", group = "g")
        void on(String text) {}
    }

    static class BadGroup {
        @PharosListener(topics = "t", group = "a b")
        void on(String text) {}
    }

    static class Tagged {
        @PharosListener(topics = "${topic}", group = "${group}", tags = "${tags}", autoStartup = "${auto:}")
        void on(String text) {}
    }

    static class UnknownBean {
        @PharosListener(topics = "t", group = "g", tags = "#{@missing}")
        void on(String text) {}
    }

    static class TakesEnvelope {
        @PharosListener(topics = "t", group = "g")
        void on(Message message) {}
    }

    static class FilteredPop {
        @PharosListener(topics = "${topic}", group = "${group}", pop = true, filter = "${filter}")
        void on(String text) {}
    }

    static class VoidSendTo {
        @PharosListener(topics = "t", group = "g")
        @SendTo("out")
        void on(String text) {}
    }

    static class SendsToItself {
        @PharosListener(topics = "t", group = "g")
        @SendTo("t")
        String on(String text) {
            return text;
        }
    }

    static class BatchReplies {
        @PharosListener(topics = "t", group = "g", batch = true)
        String on(List<String> texts) {
            return "";
        }
    }

    static class ManualReturns {
        @PharosListener(topics = "t", group = "g")
        String on(String text, Acknowledgment acknowledgment) {
            return text;
        }
    }

    static class OptionalPrimitive {
        @PharosListener(topics = "t", group = "g")
        void on(@Header(name = "h", required = false) int value) {}
    }

    static class UnknownHandler {
        @PharosListener(topics = "t", group = "g", errorHandler = "absent")
        void on(String text) {}
    }

    static class UnknownConnection {
        @PharosListener(topics = "t", group = "g", connection = "absent")
        void on(String text) {}
    }

    static class DelayWithoutUnit {
        @PharosListener(topics = "t", group = "g", retryDelay = "5")
        void on(String text) {}
    }

    static class PopFromATime {
        @PharosListener(topics = "t", group = "g", pop = true, startFrom = "2020-01-01T00:00:00Z")
        void on(String text) {}
    }

    static class BroadcastDeadLetters {
        @PharosListener(topics = "t", group = "g", broadcast = true, deadLetterOn = Exception.class)
        void on(String text) {}
    }

    static class Valid {
        @PharosListener(topics = "${topic}", group = "${group}")
        void on(String text) {}
    }

    static List<Arguments> invalidListeners() {
        return List.of(
                arguments(Returns.class, "return void"),
                arguments(Asynchronous.class, "remove @Async"),
                arguments(TwoPayloads.class, "declare the payload"),
                arguments(BatchWithoutList.class, "such as List<Order>"),
                arguments(ListWithoutBatch.class, "set batch = true"),
                arguments(TagsAndFilter.class, "cannot be combined"),
                arguments(PoppedBroadcast.class, "cannot broadcast"),
                arguments(LargePop.class, "use a number from 1 to 32"),
                arguments(NoNumber.class, "concurrency is [many]"),
                arguments(UnknownPlaceholder.class, "missing"),
                arguments(UnknownBean.class, "Expression"),
                arguments(TakesEnvelope.class, "or a ReceivedMessage"),
                arguments(VoidSendTo.class, "nothing to send"),
                arguments(SendsToItself.class, "its own results"),
                arguments(BatchReplies.class, "add @SendTo"),
                arguments(ManualReturns.class, "before you acknowledge"),
                arguments(OptionalPrimitive.class, "use its wrapper"),
                arguments(UnknownHandler.class, "ListenerErrorHandler"),
                arguments(UnknownConnection.class, "pharos.connections.absent"),
                arguments(DelayWithoutUnit.class, "with a unit"),
                arguments(PopFromATime.class, "use earliest or latest"),
                arguments(BroadcastDeadLetters.class, "no dead letters"),
                arguments(BadGroup.class, "group [a b]"));
    }

    @ParameterizedTest
    @MethodSource("invalidListeners")
    void invalidListenerIsNamed(Class<?> listener, String remedy) {
        application
                .withBean("orders", listener)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(listener.getName() + ".on is invalid", "bean [orders]", remedy));
    }

    @ParameterizedTest
    @ValueSource(strings = {"x >", "x = 0 ORR x = 1"})
    void popListenerDoesNotStartWithAnInvalidFilter(String filter) {
        application
                .withBean(FilteredPop.class)
                .withPropertyValues("filter=" + filter)
                .run(context -> assertThat(context)
                        .getFailure()
                        .cause()
                        .hasMessageContaining("FilteredPop.on did not start")
                        .hasCauseInstanceOf(InvalidArgumentException.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a, b",
                "a;b",
                "a || b | c",
                "a && b",
                "a\uFF0Cb",
                "a\u3001b",
                "a OR b",
                "TAGS = 'a'",
                "a*",
                "a || *",
                "||"
            })
    void tagsInAnotherNotationAreRefusedWithTheRightForm(String tags) {
        application
                .withBean(Tagged.class)
                .withPropertyValues("tags=" + tags)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("write \"paid || refunded\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "a||b", "order created || order.paid-2", "a ||"})
    void validTagsAndSpringsTruthValuesAreAccepted(String tags) {
        application
                .withBean(Tagged.class)
                .withPropertyValues("tags=" + tags, "auto=off")
                .run(context -> assertThat(
                                context.getBean(PharosListenerRegistry.class).isRunning(group))
                        .isFalse());
    }

    @Test
    void twoListenersCannotShareAGroup() {
        application
                .withBean("first", Valid.class)
                .withBean("second", Valid.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("give each its own group"));
    }

    @ParameterizedTest
    @CsvSource({
        "pharos.tls-cert=client.pem, pharos.tls-cert",
        "pharos.name-server=localhost, host:port",
        "pharos.access-key=shop, set both or neither",
        "pharos.tls-key=key.pem, set both or neither",
        "pharos.tls-verify-host-name=true, set pharos.tls-ca too",
        "pharos.tls-ca=missing.pem, 'pharos.tls-ca is [missing.pem], which cannot be read'",
        "pharos.tls-ca=classpath:missing.pem, 'pharos.tls-ca is [classpath:missing.pem], which cannot be read'",
        "pharos.ssl-bundle=absent, define it in spring.ssl.bundle",
        "pharos.connections.audit.access-key=shop, pharos.connections.audit.secret-key is set",
        "pharos.connections.audit.tls-ca=ca.pem, pharos.connections.audit.tls-ca",
        "pharos.connections.audit.tls-verify-host-name=true, set pharos.connections.audit.ssl-bundle",
        "pharos.listener.dead-letter-on=java.lang.String, list only exceptions",
        "pharos.listener.max-retry-delay=1m, set retryDelay",
        "pharos.request-timeout=3, write 3s or 3ms",
        "pharos.listener.pop-invisible-time=60, write 60s or 60ms",
        "pharos.listener.prefetch-size=32, write 32MB or 32B",
        "pharos.listener.close-timeout=soon, pharos.listener.close-timeout",
        "pharos.listener.missing-topics-fatal=maybe, pharos.listener.missing-topics-fatal",
        "pharos.producer.transaction-topics=t, no bean is a TransactionChecker",
        "pharos.listener.concurrency=0, use a number from 1 to 1000",
        "pharos.listener.pop-retry-delay=-1s, pharos.listener.pop-retry-delay must be from 1 ms",
        "pharos.listener.pop-invisible-time=0s, pharos.listener.pop-invisible-time must be from 1 ms"
    })
    void invalidPropertyIsNamed(String property, String message) {
        application
                .withBean(Valid.class)
                .withPropertyValues(property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PHAROS_TLS_CA_FILE",
                "PHAROS_TLS_ENABLED",
                "PHAROS_SSL_CA",
                "PHAROS_ACCESS_KEY_ID",
                "PHAROS_CONNECTIONS_AUDIT_SSL"
            })
    void misspeltSecurityVariableIsNamed(String name) {
        withVariables(Map.of(name, "x"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(name + " is not a property"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pharos.tls-cafile", "pharos.tls.ca"})
    void misspeltSecuritySystemPropertyIsNamed(String name) {
        String source = StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;
        application
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .replace(source, new MapPropertySource(source, Map.of(name, "x"))))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(name + " is not a property"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PHAROS_CONNECTIONS_AUDIT_ACCESSKEY", "PHAROS_CONNECTIONS_AUDIT_ACCESS_KEY"})
    void variableOfAConnectionIsRead(String name) {
        withVariables(Map.of(name, "x"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("audit.secret-key is set"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void otherUnknownVariablesAreLoggedAndValidOnesAreNot(CapturedOutput output) {
        withVariables(Map.of(
                        "PHAROS_LISTENER_RETRIES", "3",
                        "PHAROS_SERVICE_HOST", "10.0.0.1",
                        "PHAROS_TLS_KEY_PASSWORD", "for the servers",
                        "PHAROS_TLS_VERIFY_HOST_NAME", "off",
                        "PHAROS_LISTENER_CLOSETIMEOUT", "30000",
                        "PHAROS_HEALTH_TOPICS_0", "t"))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains("names=[PHAROS_LISTENER_RETRIES, PHAROS_SERVICE_HOST");
        assertThat(output).doesNotContain("PHAROS_TLS", "CLOSETIMEOUT", "PHAROS_HEALTH");
    }

    private ApplicationContextRunner withVariables(Map<String, Object> variables) {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        return application.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, variables)));
    }

    @Test
    void checkerNeedsAGroupAndTopics() {
        application
                .withBean(TransactionChecker.class, () -> message -> TransactionChecker.Outcome.COMMIT)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("set pharos.producer.group"));
    }

    @Test
    void unreachableNameServerIsNamed() {
        String address = "127.0.0.1:" + TestPorts.reserve();
        application
                .withBean(Valid.class)
                .withPropertyValues("pharos.name-server=" + address, "pharos.request-timeout=50ms")
                .run(context -> assertThat(context)
                        .getFailure()
                        .cause()
                        .hasMessageContainingAll("Valid.on did not start", address, "check that one is running"));
    }
}
