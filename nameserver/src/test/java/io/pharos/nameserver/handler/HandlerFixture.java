package io.pharos.nameserver.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.nameserver.access.BrokerNameOwners;
import io.pharos.nameserver.config.LiveSettings;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.nameserver.fence.FenceStore;
import io.pharos.nameserver.fence.Fencing;
import io.pharos.nameserver.handler.RegistrationObserver.Outcome;
import io.pharos.nameserver.kv.KvStore;
import io.pharos.nameserver.kv.PublishedSlots;
import io.pharos.nameserver.network.AddressAliases;
import io.pharos.nameserver.network.NetworkSettings;
import io.pharos.nameserver.peer.PeerNameServers;
import io.pharos.nameserver.roster.BrokerBuilds;
import io.pharos.nameserver.roster.RosterService;
import io.pharos.nameserver.roster.RosterStore;
import io.pharos.nameserver.route.ExplanationSources;
import io.pharos.nameserver.route.MinBrokerIdChange;
import io.pharos.nameserver.route.RouteEffects;
import io.pharos.nameserver.route.RouteMemory;
import io.pharos.nameserver.route.RouteSettings;
import io.pharos.nameserver.route.Routes;
import io.pharos.nameserver.watch.RouteWatch;
import io.pharos.nameserver.watch.WatchLimits;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.JsonDialect;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Credentials;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.config.InvalidConfig;
import io.pharos.server.peer.OperatorCheck;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A name server's request table on real stores, with a peer that sends requests. Everything runs on the test thread.
 */
final class HandlerFixture implements RouteEffects {
    static final Duration COALESCING = Duration.ofMillis(20);

    private static final Duration SCAN = Duration.ofSeconds(1);

    final ManualClock clock = new ManualClock();
    final ManualScheduler scheduler = new ManualScheduler(clock);
    final List<Outcome> outcomes = new ArrayList<>();
    long registeredBytes;
    final List<LiveSettings> changes = new ArrayList<>();
    Executor writer = Runnable::run;
    final Pool decoding = new Pool();
    final Pool admin = new Pool();
    final Pool watching = new Pool();
    final FakeConnection peer = new FakeConnection(1);
    final KvStore kv;
    final ConfigStore<LiveSettings> config;
    final Routes routes;
    final FenceStore fences;
    final PeerNameServers peers;
    final Map<String, Reply> peerResponses = new HashMap<>();
    final RouteWatch watch;
    final RequestTable table;
    private final RequestDispatcher dispatcher;

    HandlerFixture(Path directory, String... settings) throws IOException, InvalidConfig {
        Path file = directory.resolve("kvConfig.json");
        LogLimiter logLimiter = new LogLimiter(clock, "requests", Duration.ofSeconds(10), 20);
        kv = KvStore.open(file, FileOps.system());
        Map<String, String> flags = new HashMap<>();
        flags.put("dataDir", directory.resolve("data").toString());
        for (int i = 0; i < settings.length; i += 2) {
            flags.put(settings[i], settings[i + 1]);
        }
        config = NameServerConfig.reader().flags(flags).build().inForce(FileOps.system(), logLimiter);
        config.onChange(changes::add);
        routes = new Routes(
                clock,
                task -> writer.execute(task),
                RouteSettings.DEFAULT,
                this,
                (route, strict) -> RouteCodec.encode(route, strict ? JsonDialect.STANDARD : JsonDialect.UNQUOTED_KEYS),
                RouteMemory.of(1L << 30, 1 << 20),
                "run");
        watch = new RouteWatch(
                routes,
                new WatchLimits(3, 5, 1 << 20, 1 << 20, COALESCING, Duration.ofSeconds(30)),
                1 << 20,
                clock,
                scheduler);
        routes.onChange(watch::changed);
        fences = FenceStore.open(directory.resolve("fences"), FileOps.system(), clock, "n1");
        fences.onChange(routes::fence);
        scheduler.every(SCAN, fences::tick);
        peers = new PeerNameServers(List.of("n2:9876"), this::callPeer, null, fences, routes, clock, Runnable::run);
        scheduler.every(SCAN, () -> routes.scan(SCAN));
        table = NameServerRequestTable.of(
                new NameServerRequestTable.Subjects(
                        routes,
                        kv,
                        config,
                        watch,
                        new Fencing(fences, routes, logLimiter),
                        peers,
                        new Sources(),
                        new BrokerNameOwners(() -> Credentials.NONE)),
                new NameServerRequestTable.Pools(connection -> decoding, admin, watching),
                (outcome, bytes) -> {
                    outcomes.add(outcome);
                    registeredBytes += bytes;
                },
                request -> null,
                logLimiter,
                new HandlerParts(
                        new SelfReport(() -> false, List::of, Map::of),
                        OperatorCheck.NONE,
                        new RosterService(RosterStore.inMemory(clock), routes, clock, (name, next) -> {}),
                        new AddressAliases(NetworkSettings.NONE, kv),
                        new PublishedSlots(kv, clock),
                        new BrokerBuilds((address, request, timeout) -> callPeer(address, request))));
        dispatcher = new RequestDispatcher(table, logLimiter);
    }

    private CompletableFuture<Command> callPeer(String address, Request request) {
        Reply response = peerResponses.get(address);
        return response == null
                ? CompletableFuture.failedFuture(new IOException("no connection to " + address))
                : CompletableFuture.completedFuture(new Command(
                        response.code(),
                        Language.JAVA,
                        Command.VERSION,
                        7,
                        1,
                        response.remark(),
                        response.ext(),
                        response.body()));
    }

    Reply call(Request request) {
        return call(peer, Command.VERSION, request);
    }

    Reply call(Connection from, int version, Request request) {
        return call(from, version, request.spec().code(), request.toExt(), request.body());
    }

    /** Sends any fields under any code. */
    Reply call(int code, ExtFields fields) {
        return call(peer, Command.VERSION, code, fields, Command.NO_BODY);
    }

    private Reply call(Connection from, int version, int code, ExtFields fields, ByteBuffer body) {
        return send(from, version, code, fields, body).join();
    }

    /** Sends a request without waiting for the response. */
    CompletableFuture<Reply> send(Request request) {
        return send(peer, Command.VERSION, request.spec().code(), request.toExt(), request.body());
    }

    private CompletableFuture<Reply> send(Connection from, int version, int code, ExtFields fields, ByteBuffer body) {
        Command command = new Command(code, Language.JAVA, version, 7, 0, null, fields, body.asReadOnlyBuffer());
        return dispatcher.dispatch(from, command).toCompletableFuture();
    }

    /** Registers a broker and expects success. */
    void register(RegisterBroker registration) {
        Reply response = call(registration);
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
    }

    /** Asserts that the request is rejected without each of these fields, with a remark that names the field. */
    void assertMandatory(Request request, String... fields) {
        RequestSpec<?> spec = request.spec();
        for (String field : fields) {
            Reply response = call(spec.code(), without(request.toExt(), field));
            assertRefused(response, 1, spec.name() + ": header field " + field + " is missing; it is mandatory");
        }
    }

    static void assertRefused(Reply response, int code, String remarkStart) {
        assertThat(response.remark()).startsWith(remarkStart);
        assertThat(response.code()).isEqualTo(code);
        assertThat(response.ext().get("revision") != null).isEqualTo(code == ResponseCode.TOPIC_NOT_EXIST);
        assertThat(response.ext().size()).isEqualTo(code == ResponseCode.TOPIC_NOT_EXIST ? 1 : 0);
        assertThat(response.body().hasRemaining()).isFalse();
    }

    /** Asserts a success response without remark, fields or body. */
    static void assertPlainSuccess(Reply response) {
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
        assertThat(response.remark()).isNull();
        assertThat(response.ext().isEmpty()).isTrue();
        assertThat(response.body().hasRemaining()).isFalse();
    }

    static ExtFields without(ExtFields fields, String field) {
        ExtFields.Builder rest = ExtFields.builder();
        fields.forEach((name, value) -> rest.put(name, name.equals(field) ? null : value));
        return rest.build();
    }

    static ExtFields with(ExtFields fields, String field, String value) {
        ExtFields.Builder changed = ExtFields.builder();
        without(fields, field).forEach(changed::put);
        return changed.put(field, value).build();
    }

    static String text(Reply response) {
        return StandardCharsets.UTF_8.decode(response.body().duplicate()).toString();
    }

    @Override
    public void minBrokerIdChanged(MinBrokerIdChange change) {
        throw new AssertionError("notifications are off: " + change);
    }

    @Override
    public void closeSilentConnection(long connectionId) {
        peer.close();
    }

    /** Supplies explanations with the real fences and fixed rules for addresses. */
    private final class Sources implements ExplanationSources {
        @Override
        public @Nullable FenceDecision fence(FenceKey key) {
            return fences.holds(key) ? fences.get(key) : null;
        }

        @Override
        public @Nullable String peer(long connectionId) {
            return connectionId == peer.id() ? peer.peer() : null;
        }

        @Override
        public @Nullable String refusedBy(String address) {
            return address.startsWith("10.") ? "clientAllow" : null;
        }
    }

    /** Runs tasks inline or on the configured executor, unless it is marked as full. */
    static final class Pool implements Executor {
        boolean full;
        Executor threads = Runnable::run;

        @Override
        public void execute(Runnable task) {
            if (full) {
                throw new RejectedExecutionException("full");
            }
            threads.execute(task);
        }
    }
}
