package io.pharos.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.internal.Children;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** When the timeout of a manual listener counts. */
class ListenerCallsTest implements ListenerCalls.Caller {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration JOB = Duration.ofSeconds(4);
    private static final ReceivedMessage MESSAGE = (ReceivedMessage) Proxy.newProxyInstance(
            ReceivedMessage.class.getClassLoader(),
            new Class<?>[] {ReceivedMessage.class},
            (proxy, method, arguments) -> method.getReturnType() == int.class ? (Object) 0 : "text");

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final List<String> outcomes = new ArrayList<>();

    @Override
    public void stuck() {
        outcomes.add("stuck");
    }

    @Override
    public void settled(ListenerCalls.Call call) {
        Failure failure = call.finish();
        outcomes.add(failure == null ? "acknowledged" : failure.counts() ? "retry" : "repeat");
    }

    private List<ListenerCalls.Call> call(int count, AcknowledgingListener listener) {
        ClientContext context = new ClientContext(
                "test", new Namespace(""), TIMEOUT, null, null, clock, scheduler, ClientMetrics.NONE, new Children());
        ListenerCalls calls = new ListenerCalls(
                context,
                new ConsumerBuilder(context, "group").settings(ConsumerSettings.Mode.CONCURRENT),
                new ListenerSpec(listener, true, 1, 1, count, TIMEOUT, null, List.of()),
                Observer.NONE);
        calls.start();
        List<ListenerCalls.Call> made = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            made.add(calls.newCall(List.of(MESSAGE), this));
            assertThat(made.get(i).run()).isFalse();
        }
        return made;
    }

    @Test
    void waitingForEarlierCallsIsNoTimeout() {
        for (ListenerCalls.Call call : call(10, (messages, acknowledgment) -> {})) {
            scheduler.advance(JOB);
            call.acknowledge();
        }

        assertThat(outcomes).hasSize(10).containsOnly("acknowledged");
    }

    @Test
    void forgottenCallTimesOutWhileLaterOnesSucceed() {
        for (ListenerCalls.Call call : call(3, (messages, acknowledgment) -> {}).subList(1, 3)) {
            scheduler.advance(JOB);
            call.acknowledge();
        }

        assertThat(outcomes).containsExactly("acknowledged", "retry", "acknowledged");
    }

    @Test
    void timeOfQueuedWorkCountsFromItsStart() {
        ListenerCalls.Call call = call(1, (messages, acknowledgment) -> {}).get(0);
        call.queued();
        scheduler.advance(Duration.ofMinutes(10));

        assertThat(call.started()).isTrue();
        scheduler.advance(JOB);
        assertThat(outcomes).isEmpty();
        scheduler.advance(JOB);
        assertThat(outcomes).containsExactly("retry");
    }

    @Test
    void timeoutShowsWhereStartedWorkWaits() {
        ListenerCalls.Call call = call(1, (messages, acknowledgment) -> {}).get(0);
        assertThat(call.started()).isTrue();

        CompletableFuture.runAsync(() -> scheduler.advance(TIMEOUT.plus(JOB)), task -> new Thread(task).start())
                .join();

        assertThat(Objects.requireNonNull(call.finish()).cause().getStackTrace())
                .extracting(StackTraceElement::getMethodName)
                .contains("timeoutShowsWhereStartedWorkWaits");
    }

    @Test
    void workThatNeverStartsIsRepeatedWithoutARetry() {
        ListenerCalls.Call call = call(1, (messages, acknowledgment) -> {}).get(0);
        call.queued();
        scheduler.advance(Duration.ofMinutes(16));

        assertThat(outcomes).containsExactly("repeat");
        assertThat(call.started()).isFalse();
    }

    @Test
    void rejectedWorkIsRepeatedAfterADelayWithoutARetry() {
        call(1, (messages, acknowledgment) -> {
            throw new RejectedExecutionException("the queue is full");
        });
        assertThat(outcomes).isEmpty();

        scheduler.advance(Duration.ofSeconds(1));

        assertThat(outcomes).containsExactly("repeat");
    }
}
