package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class ListenerTimeoutTest extends ClusterFixture {
    private static final Duration LIMIT = Duration.ofMillis(300);

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Semaphore stuck = new Semaphore(0);

    @Test
    void stuckCallHoldsNeitherItsThreadNorTheOffset() {
        String topic = cluster.topic("stuck", 1);
        send(topic, 0, 2);
        var unused = client.consumer("stuck")
                .subscribe(topic)
                .threads(1)
                .listenerTimeout(LIMIT)
                .retryDelayLevel(1)
                .listen(message -> {
                    calls.add(message.text() + "/" + message.retries());
                    if (calls.size() == 1) {
                        stuck.acquireUninterruptibly();
                    }
                });

        try {
            await().untilAsserted(() -> assertThat(calls).contains("0/0", "1/0", "0/1"));
            await().until(() -> cluster.offset("stuck", topic) == 2);
        } finally {
            stuck.release();
        }
    }

    @Test
    void orderedCallIsInterruptedAndRetriedAfterItHasReturned() {
        String topic = cluster.topic("slow", 1);
        send(topic, 0, 2);
        var unused = client.consumer("slow")
                .subscribe(topic)
                .listenerTimeout(LIMIT)
                .localRetryDelay(Duration.ofMillis(1))
                .listenInOrder(message -> {
                    calls.add(message.text());
                    if (calls.size() == 1) {
                        try {
                            stuck.acquire();
                        } catch (InterruptedException expected) {
                            calls.add("interrupted");
                        }
                    }
                });

        await().untilAsserted(() ->
                assertThat(calls).startsWith("0", "interrupted", "0").endsWith("1"));
    }

    @Test
    void consumerWithoutAListenerRefusesIt() {
        assertThatThrownBy(() -> client.consumer("g")
                        .subscribe("T")
                        .listenerTimeout(LIMIT)
                        .startPolling())
                .hasMessageContaining("has no listener");
    }
}
