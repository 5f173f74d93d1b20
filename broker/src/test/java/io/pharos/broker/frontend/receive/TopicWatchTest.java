package io.pharos.broker.frontend.receive;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TopicWatchTest {
    private final ManualClock clock = new ManualClock();
    private final ManualScheduler timer = new ManualScheduler(clock);
    private final TopicWatch watch = new TopicWatch(clock, timer);
    private final List<String> requests = new ArrayList<>();
    private final Map<String, CompletableFuture<Boolean>> open = new HashMap<>();
    private final List<String> woken = new ArrayList<>();

    private final TopicWatch.Notifier notifier = (brokerName, waitMillis) -> {
        requests.add(brokerName + (waitMillis == 0 ? " probe" : ""));
        open.put(brokerName, new CompletableFuture<>());
        return open.get(brokerName);
    };

    @BeforeEach
    void route() {
        watch.setMasters(Map.of("a", "a:1", "b", "b:1"));
    }

    /** Finds nothing anywhere, and waits. */
    private void receive(String name) {
        Runnable wake = () -> woken.add(name);
        for (TopicWatch.Source source; (source = watch.beginAny("a", notifier, wake)) != null; ) {
            watch.popped(source, false, 0);
        }
    }

    private String popWithMessages(String preferred) {
        TopicWatch.Source source = watch.beginAny(preferred, notifier, null);
        watch.popped(source, true, 0);
        return source.brokerName;
    }

    @Test
    void aThousandReceivesCostOneRequestForEachBrokerAndAMessageWakesOne() {
        IntStream.range(0, 1_000).forEach(i -> receive("r" + i));
        assertThat(requests).containsExactly("a", "b");

        open.get("b").complete(true);

        assertThat(woken).containsExactly("r0");
        assertThat(popWithMessages("a")).isEqualTo("b");
    }

    @Test
    void aWokenReceiveThatLeavesPassesItsTurnOn() {
        receive("first");
        receive("second");
        open.get("b").complete(true);

        watch.handOver();

        assertThat(woken).containsExactly("first", "second");
    }

    @Test
    void aBacklogOnTheNamedBrokerDoesNotStarveTheOthers() {
        assertThat(List.of(popWithMessages("a"), popWithMessages("a"))).containsOnly("a");

        timer.advance(Duration.ofMillis(51));

        assertThat(List.of(popWithMessages("a"), popWithMessages("a"), popWithMessages("a")))
                .containsExactly("a", "b", "a");
    }

    @Test
    void newWatchesStartAtAnyBroker() {
        assertThat(IntStream.range(0, 100).mapToObj(receive -> {
                    TopicWatch fresh = new TopicWatch(clock, timer);
                    fresh.setMasters(Map.of("a", "a:1", "b", "b:1"));
                    return fresh.beginAny("", notifier, null).brokerName;
                }))
                .contains("a", "b");
    }

    @Test
    void aBrokerThatDoesNotRespondHoldsUpOneReceive() {
        assertThat(watch.beginAny("a", notifier, null).brokerName).isEqualTo("a");

        timer.advance(Duration.ofMillis(51));

        assertThat(popWithMessages("a")).isEqualTo("b");
    }

    @Test
    void aFailedBrokerIsProbedUntilItIsBack() {
        receive("waiting");
        open.get("b").completeExceptionally(new IOException("closed"));
        assertThat(watch.commonFailure()).isNull();

        timer.advance(Duration.ofMillis(250));
        open.get("b").completeExceptionally(new IOException("refused"));
        timer.advance(Duration.ofMillis(250));
        assertThat(woken).isEmpty();
        open.get("b").complete(false);

        assertThat(requests).containsExactly("a", "b", "b probe", "b probe");
        assertThat(woken).containsExactly("waiting");
    }

    @Test
    void aNewMasterIsAskedWhileTheOldOneHangs() {
        receive("waiting");

        watch.setMasters(Map.of("a", "a:1", "b", "b:2"));

        assertThat(woken).containsExactly("waiting");
        assertThat(popWithMessages("a")).isEqualTo("b");
    }

    @Test
    void notificationsThatLeadToNoMessageAreSpacedOut() {
        receive("first");
        open.get("a").complete(true);
        receive("again");
        assertThat(requests).containsExactly("a", "b");

        timer.advance(Duration.ofMillis(20));

        assertThat(requests).containsExactly("a", "b", "a");
    }

    @Test
    void aListenerIsToldOnlyOfMessagesForWhichNoReceiveWaits() {
        watch.listen(() -> woken.add("listener"), notifier);
        open.get("b").complete(false);
        receive("receive");
        open.get("a").complete(true);
        assertThat(woken).containsExactly("receive");

        timer.advance(Duration.ofMillis(20));
        open.get("a").complete(true);

        assertThat(woken).containsExactly("receive", "listener");
    }
}
