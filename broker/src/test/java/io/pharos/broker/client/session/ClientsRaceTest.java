package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.remoting.Connection;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Races heartbeats, disconnects, scans and probe responses. Afterwards exactly the connected clients are members. */
class ClientsRaceTest {
    private static final int ROUNDS = 3_000;
    private static final int THREADS = 4;
    private static final Command HEARTBEAT = Command.request(34, 1, ExtFields.EMPTY, Command.NO_BODY);

    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

    @AfterEach
    void close() {
        threads.shutdown();
    }

    private static HeartBeatBody heartbeatOf(String clientId, String... groups) {
        SortedMap<String, Membership> memberships = new TreeMap<>();
        for (String group : groups) {
            memberships.put(group, ClientWorld.member(group));
        }
        return new HeartBeatBody(clientId, new TreeSet<>(), memberships, 0, false);
    }

    /** Counts joins and leaves, and responds to probes at once. */
    private static final class Counting implements ClientEvents {
        final Map<String, Integer> balance = new ConcurrentHashMap<>();

        @Override
        public void tell(Member member, String group) {}

        @Override
        public CompletionStage<?> ask(Connection connection) {
            return CompletableFuture.completedFuture("here");
        }

        @Override
        public void joined(String group, Member member) {
            balance.merge(group + member.connection().id(), 1, Integer::sum);
        }

        @Override
        public void left(String group, Member member, Leaving reason) {
            balance.merge(group + member.connection().id(), -1, Integer::sum);
        }

        @Override
        public void differs(String group, Member member, Member before) {}

        @Override
        public void duplicate(String clientId, Connection existing, Connection duplicate, String consequence) {}
    }

    @Test
    @Timeout(180)
    void exactlyTheConnectedClientsRemainMembers() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            play(round);
        }
    }

    private void play(int round) throws Exception {
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        Counting counting = new Counting();
        QueueLocks locks = new QueueLocks(clock, ClientWorld::topic, false, MemoryAccount.unlimited());
        Clients clients =
                new Clients(ClientSettings.DEFAULT, clock, scheduler, Runnable::run, counting, locks, group -> true);
        FakeConnection ending = new FakeConnection(1, clock);
        FakeConnection staying = new FakeConnection(2, clock);
        FakeConnection leaving = new FakeConnection(3, clock);
        clients.heartbeat(heartbeatOf("a", "g"), ending, HEARTBEAT);
        clients.heartbeat(heartbeatOf("c", "g", "h"), leaving, HEARTBEAT);
        scheduler.advance(Duration.ofMillis(9_900));

        CyclicBarrier start = new CyclicBarrier(THREADS);
        List<CompletableFuture<Void>> all = new ArrayList<>();
        all.add(run(start, () -> {
            ending.close();
            clients.closed(ending);
        }));
        all.add(run(start, () -> {
            ending.markRead();
            clients.heartbeat(heartbeatOf("a", "g", round % 2 == 0 ? "h" : "g"), ending, HEARTBEAT);
        }));
        all.add(run(start, () -> {
            clients.heartbeat(heartbeatOf("a", "g"), staying, HEARTBEAT);
            clients.unregister("c", null, "h", leaving);
        }));
        all.add(run(start, () -> scheduler.advance(Duration.ofSeconds(1))));
        all.forEach(CompletableFuture::join);
        scheduler.advance(Duration.ofSeconds(1));

        assertThat(clients.member("g", ending.id())).as("round %d", round).isNull();
        assertThat(clients.member("h", ending.id())).as("round %d", round).isNull();
        assertThat(clients.member("g", staying.id())).as("round %d", round).isNotNull();
        assertThat(clients.member("h", leaving.id())).as("round %d", round).isNull();
        assertThat(clients.group("h")).as("round %d", round).isNull();
        clients.closed(staying);
        clients.closed(leaving);
        assertThat(clients.groups()).isEmpty();
        assertThat(clients.size()).isZero();
        assertThat(counting.balance.values())
                .as("each left once for each time it joined")
                .containsOnly(0);
    }

    private CompletableFuture<Void> run(CyclicBarrier start, Runnable action) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        start.await();
                    } catch (Exception interrupted) {
                        throw new IllegalStateException(interrupted);
                    }
                    action.run();
                },
                threads);
    }
}
