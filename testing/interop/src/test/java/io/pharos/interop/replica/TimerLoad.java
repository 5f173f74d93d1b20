package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.message.MessageProperties;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Recalls timed messages before they are due, and leaves others pending for a day. */
final class TimerLoad extends SteppedLoad {
    private static final String TOPIC = "timers";
    private static final Duration DELAY = Duration.ofSeconds(3);

    private final Clients clients;
    private final Deliveries deliveries = new Deliveries();
    private final Set<String> pending = ConcurrentHashMap.newKeySet();
    private final Set<Long> recalled = ConcurrentHashMap.newKeySet();

    TimerLoad(Clients clients) {
        super(Duration.ofMillis(100));
        this.clients = clients;
        var unused = clients.consumer(TOPIC).threads(1).listen(message -> deliveries.receive(message.text()));
    }

    @Override
    void step(long number) {
        String body = Long.toString(number);
        boolean distant = number % 5 < 2;
        String handle = sendOnce(body, distant ? Duration.ofDays(1) : DELAY);
        if (number % 5 == 0) {
            pending.add(body);
        } else {
            clients.producer.recall(handle);
            recalled.add(number);
        }
        deliveries.forbid(body);
    }

    /** Returns the recall handle. A producer's retry could store a second copy, which has another handle. */
    private String sendOnce(String body, Duration delay) {
        String properties =
                MessageProperties.format(Map.of("UNIQ_KEY", body, "TIMER_DELAY_MS", Long.toString(delay.toMillis())));
        SendMessage request = new SendMessage(
                SendMessage.Form.SHORT,
                TOPIC,
                TOPIC,
                "",
                1,
                0,
                0,
                System.currentTimeMillis(),
                0,
                properties,
                0,
                false,
                null,
                false,
                UTF_8.encode(body));
        Inspector inspector = clients.cluster.inspector;
        return SendMessage.Answer.from(
                        inspector.broker(inspector.routedMaster()).call(request).ext())
                .recallHandle();
    }

    @Override
    public void assertDelivered() {
        deliveries.check();
    }

    @Override
    public void assertStored(Machine replica) {
        Set<String> stored = ReplicaState.timers(clients.cluster.client(replica)).stream()
                .map(timer -> UTF_8.decode(timer.record().body()).toString())
                .collect(Collectors.toSet());
        assertThat(pending.stream().filter(body -> !stored.contains(body)))
                .as("lost timers")
                .isEmpty();
        assertThat(recalled.stream().filter(number -> stored.contains(number.toString())))
                .as("recalled and pending")
                .isEmpty();
    }
}
