package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.admin.Fixtures;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.TimerNames;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Sets timers by name, and replaces or cancels each several steps later, so that faults come in between. */
final class NamedTimerLoad extends SteppedLoad {
    private static final String TOPIC = "deadlines";
    private static final int STEPS_UNTIL_CHANGE = 20;
    private static final Duration DAY = Duration.ofDays(1);

    private final Cluster cluster;
    private final Deliveries deliveries = new Deliveries();
    private final Set<Long> unchanged = ConcurrentHashMap.newKeySet();
    private final Set<String> removed = ConcurrentHashMap.newKeySet();

    NamedTimerLoad(Clients clients) {
        super(Duration.ofMillis(250));
        cluster = clients.cluster;
        var unused = clients.consumer(TOPIC).threads(1).listen(message -> deliveries.receive(message.text()));
    }

    @Override
    void step(long number) {
        BrokerClient master = cluster.inspector.broker(cluster.inspector.routedMaster());
        set(master, number, "first-" + number, DAY);
        unchanged.add(number);
        long earlier = number - STEPS_UNTIL_CHANGE;
        if (!unchanged.remove(earlier)) {
            return;
        }
        if (earlier % 2 == 0) {
            master.call(new CancelTimer(TOPIC, "order-" + earlier));
        } else {
            set(master, earlier, "second-" + earlier, Duration.ofSeconds(1));
            deliveries.expect("second-" + earlier);
        }
        removed.add("first-" + earlier);
    }

    private static void set(BrokerClient master, long number, String body, Duration delay) {
        Fixtures.send(
                master,
                TOPIC,
                body,
                Map.of(TimerNames.PROPERTY, "order-" + number, "TIMER_DELAY_MS", Long.toString(delay.toMillis())));
    }

    @Override
    public void assertDelivered() {
        deliveries.check();
    }

    @Override
    public void assertStored(Machine replica) {
        Set<String> stored = ReplicaState.timers(cluster.client(replica)).stream()
                .map(timer -> UTF_8.decode(timer.record().body()).toString())
                .collect(Collectors.toSet());
        assertThat(unchanged.stream().filter(number -> !stored.contains("first-" + number)))
                .as("lost timers")
                .isEmpty();
        assertThat(removed.stream().filter(stored::contains))
                .as("replaced or cancelled, and pending")
                .isEmpty();
    }
}
