package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.message.Message;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.suite.internal.Soak;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;

/** All loads of the cluster fault test. */
final class Traffic implements AutoCloseable {
    private static final List<Function<Clients, Load>> LOADS = List.of(
            TimerLoad::new,
            NamedTimerLoad::new,
            OpenTransactionLoad::new,
            RetryLoad::new,
            DroppedLetterLoad::new,
            PauseLoad::new,
            PopLoad::new,
            KeyLoad::new,
            GrpcLoad::new,
            LiteLoad::new,
            LaneLoad::new,
            SlotLoad::new,
            OffsetLoad::new,
            MetadataLoad::new,
            QuotaLoad::new,
            RetentionLoad::new,
            UserLoad::new,
            ExactlyOnceLoad::new,
            BatchLoad::new);

    static final int BALLAST_BYTES = 100_000;
    private static final String BALLAST = "ballast";

    private final Cluster cluster;
    private final Clients clients;
    private final List<Load> loads = new ArrayList<>();
    private final List<Long> unexpiredBallast = new ArrayList<>();
    private final History history;
    private long ballastSent;

    Traffic(Cluster cluster) {
        this.cluster = cluster;
        clients = new Clients(cluster);
        clients.create(BALLAST);
        LOADS.forEach(load -> loads.add(load.apply(clients)));
        loads.forEach(Load::resume);
        MessageLoad messages = new MessageLoad(cluster);
        loads.add(messages);
        history = messages.history;
    }

    /** Says whether a fault may cause retries from now on. */
    void setFaulty(boolean faulty) {
        history.setFaulty(faulty);
    }

    /** Waits until new messages are acknowledged and consumed, and returns how long the first one took. */
    Duration awaitService() {
        Duration outage = history.awaitProgress();
        history.awaitMoreAcknowledged(Soak.count(50, 100));
        return outage;
    }

    /** Checks what the last fault has left, and waits until every load is served again. */
    void betweenFaults(Machine master) {
        List<Long> before = loads.stream().map(Load::acknowledged).toList();
        loads.forEach(load -> load.betweenFaults(master));
        history.awaitMoreAcknowledged(Soak.count(100, 200));
        awaitMoreThan(before);
    }

    /** Waits until every load that runs by itself has been served once more. */
    void awaitEveryLoad() {
        for (Load load : loads) {
            long earlier = load.acknowledged();
            if (load instanceof SteppedLoad) {
                Inspector.nowOrEventually("progress of " + name(load)).until(() -> load.acknowledged() > earlier);
            }
        }
    }

    private void awaitMoreThan(List<Long> before) {
        for (int index = 0; index < loads.size(); index++) {
            Load load = loads.get(index);
            long earlier = before.get(index);
            Inspector.nowOrEventually("progress of " + name(load)).until(() -> load.acknowledged() > earlier);
        }
    }

    /** Makes the log longer with messages of 100 kB, which do not compress. */
    void sendBallast(int messages) {
        for (int sent = 0; sent < messages; sent++) {
            byte[] body = new byte[BALLAST_BYTES];
            ThreadLocalRandom.current().nextBytes(body);
            ByteBuffer.wrap(body).putLong(++ballastSent);
            clients.producer.send(Message.of(BALLAST, body));
            unexpiredBallast.add(ballastSent);
        }
    }

    /** Stops the loads, and waits until their consumers have received everything. */
    void pause() throws InterruptedException {
        for (Load load : loads) {
            load.pause();
        }
        for (Load load : loads) {
            Inspector.nowOrEventually("deliveries of " + name(load)).untilAsserted(load::assertDelivered);
        }
    }

    void resume() {
        loads.forEach(Load::resume);
    }

    /** Must be paused. */
    void assertStored(Machine replica) {
        for (Load load : loads) {
            Inspector.nowOrEventually(name(load) + " on " + replica).untilAsserted(() -> load.assertStored(replica));
        }
        Inspector.nowOrEventually("the large messages on " + replica)
                .untilAsserted(() -> assertThat(cluster.inspector.records(replica.address(), BALLAST))
                        .map(record -> record.body().getLong())
                        .containsAll(unexpiredBallast));
    }

    /** Must be paused. */
    void beforeRetention(Machine master) {
        loads.forEach(load -> load.beforeRetention(master));
    }

    /** Retention may have deleted any of the large messages. */
    void afterRetention() {
        unexpiredBallast.clear();
    }

    private static String name(Load load) {
        return load.getClass().getSimpleName();
    }

    @Override
    public String toString() {
        return loads.stream()
                .map(load -> name(load) + "=" + load.acknowledged())
                .collect(Collectors.joining(" "));
    }

    @Override
    public void close() {
        loads.forEach(Load::close);
        clients.close();
    }
}
