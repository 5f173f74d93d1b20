package io.pharos.broker.admin.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.broker.MasterLog;
import io.pharos.broker.client.session.ClientCalls;
import io.pharos.broker.client.session.ClientSettings;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.QueueLocks;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.state.offset.Directory;
import io.pharos.broker.state.offset.FakeQueues;
import io.pharos.broker.state.offset.LagFacts;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.Rates;
import io.pharos.broker.state.offset.Reports;
import io.pharos.broker.state.offset.Resetter;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The offset and queue handlers with a dispatcher, over a table in a directory. Everything runs on the test's thread.
 */
final class OffsetFixture implements Directory, Rates, AutoCloseable {
    final ManualClock clock = new ManualClock();
    final ManualScheduler scheduler = new ManualScheduler(clock);
    final FakeQueues queues = new FakeQueues();
    final Map<String, TopicConfig> topics = new HashMap<>();
    final Set<String> groups = new TreeSet<>();
    final Map<String, Set<String>> online = new HashMap<>();
    final Offsets offsets;
    final MasterLog log;
    final Clients clients = new Clients(
            ClientSettings.DEFAULT,
            clock,
            scheduler,
            Runnable::run,
            new ClientCalls(clock),
            new QueueLocks(clock, topics::get, false, MemoryAccount.unlimited()),
            group -> true);
    final Statistics statistics = new Statistics(
            new Statistics.Names("c", group -> true, "BenchmarkTest"::equals), clock, 100, MemoryAccount.unlimited());
    boolean adminIsFull;
    boolean lookupsAreFull;

    /** The number of requests that were handed to the lookup pool. */
    int lookups;

    private final RequestDispatcher dispatcher;
    private final Connection peer = new Peer();

    OffsetFixture(Path folder) throws IOException {
        LogLimiter logLimiter = new LogLimiter(clock, "requests", Duration.ofSeconds(10), 20);
        log = new MasterLog(folder.resolve("tables"), clock);
        offsets = log.start(
                () -> log.openOffsets(folder.resolve("consumerOffset.json"), FileOps.system(), queues, Long.MAX_VALUE));
        BrokerIdentity identity = new BrokerIdentity("c", "b", "10.0.0.1:10911");
        Reports reports = new Reports(offsets, queues, this, this, identity, clock, new LagFacts() {});
        RequestTable.Builder table = RequestTable.builder();
        Executor admin = task -> {
            if (adminIsFull) {
                throw new RejectedExecutionException("full");
            }
            task.run();
        };
        new OffsetHandlers(offsets, queues, this, logLimiter, scheduler, clients).enter(table, this::lookUp, admin);
        new QueueHandlers(queues, this, reports).enter(table, this::lookUp, admin);
        new GroupProgressHandlers(
                        offsets, new Resetter(offsets, queues, (group, name, ids) -> {}), reports, this, identity)
                .enter(table, admin);
        new StatsHandlers(statistics).enter(table, admin);
        dispatcher = new RequestDispatcher(table.build(), logLimiter);
    }

    @Override
    public void close() {
        log.close();
    }

    private void lookUp(Runnable task) {
        if (lookupsAreFull) {
            throw new RejectedExecutionException("full");
        }
        lookups++;
        task.run();
    }

    /** Makes a topic with two queues to read and two to write. */
    void topic(String name, boolean order) {
        topics.put(name, new TopicConfig(name, 2, 2, 6, 0, order, "SINGLE_TAG", Map.of()));
    }

    Reply call(Request request) {
        return call(Command.request(request.spec().code(), 1, request.toExt(), request.body()));
    }

    Reply call(Command command) {
        return callAsync(command).join();
    }

    /** Dispatches a request whose response may come later. */
    CompletableFuture<Reply> callAsync(Command command) {
        return dispatcher.dispatch(peer, command).toCompletableFuture();
    }

    static String text(Reply response) {
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
        return StandardCharsets.UTF_8.decode(response.body().duplicate()).toString();
    }

    static void assertRefused(Reply response, int code, String remark) {
        assertThat(response.remark()).isEqualTo(remark);
        assertThat(response.code()).isEqualTo(code);
        assertThat(response.ext().isEmpty()).isTrue();
        assertThat(response.body().hasRemaining()).isFalse();
    }

    @Override
    public @Nullable TopicConfig topic(String topic) {
        return topics.get(topic);
    }

    @Override
    public boolean hasGroup(String group) {
        return groups.contains(group);
    }

    @Override
    public Collection<String> groups() {
        return groups;
    }

    @Override
    public Set<String> subscribed(String group) {
        return online.getOrDefault(group, Set.of());
    }

    @Override
    public double putTps(String topic) {
        return 1.5;
    }

    @Override
    public double getTps(String group, String topic) {
        return 0.25;
    }

    /** A peer without a socket. These handlers respond to it and never call it. */
    private static final class Peer implements Connection {
        @Override
        public long id() {
            return 1;
        }

        @Override
        public String peer() {
            return "10.0.0.9:40001";
        }

        @Override
        public long heardNanos() {
            return 0;
        }

        @Override
        public void noticeLossWithin(Duration within) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public CompletableFuture<Command> call(Request request, Duration timeout) {
            throw new AssertionError("a handler called its peer with " + request);
        }

        @Override
        public CompletableFuture<Void> notify(Request request) {
            throw new AssertionError("a handler notified its peer of " + request);
        }

        @Override
        public void close() {
            throw new AssertionError("a handler closed its peer");
        }
    }
}
