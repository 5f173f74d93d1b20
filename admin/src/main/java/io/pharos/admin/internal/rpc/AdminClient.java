package io.pharos.admin.internal.rpc;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.refusal.RefusalCause;
import io.pharos.protocol.internal.view.OwnView;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends blocking requests, singly or in parallel. Thread-safe. Failures are {@link AdminException}s. */
public final class AdminClient implements AutoCloseable {
    private static final ThreadLocal<@Nullable List<String>> COLLECTED_WARNINGS = new ThreadLocal<>();
    private static final Logger LOG = LoggerFactory.getLogger(AdminClient.class);
    private static final int PARALLELISM = 16;

    /** A broker returns its whole topic, group or offset table in one frame. */
    private static final int MAX_FRAME_BYTES = 128 << 20;

    private final AdminConfig config;
    private final Poller poller;
    private final EventLoop timer;
    private final ExecutorService workers;
    private final OwnView.@Nullable Purpose ownView;
    private final RemotingClient client;
    private final @Nullable StallDetector stalls;

    /** How this host reaches a server's address, if the name servers see it in another network. */
    private final Map<String, String> aliases;

    /** Of the threads that are inside {@link #intercepting}. */
    private final Map<Thread, CallInterceptor> interceptors = new ConcurrentHashMap<>();

    private final Map<String, NameServerFault> faults = new ConcurrentHashMap<>();
    private final SilentNameServers silent = new SilentNameServers();
    private volatile @Nullable SupportedServers supported;
    private volatile boolean hasResponse;
    private volatile boolean isInOtherNetwork;
    private volatile Set<String> leftOut = Set.of();
    private volatile Consumer<String> warnings = text -> LOG.warn("{}", text);
    private volatile @Nullable Consumer<String> notices;
    private final Set<String> noticed = ConcurrentHashMap.newKeySet();

    public AdminClient(AdminConfig config, Clock clock) {
        this(config, clock, null);
    }

    /** With a {@code probeTimeout}, requests to a frozen server fail after about that time, not the whole timeout. */
    public AdminClient(AdminConfig config, Clock clock, @Nullable Duration probeTimeout) {
        this(config, Poller.blocking(clock), probeTimeout);
    }

    public AdminClient(AdminConfig config, Poller poller, @Nullable Duration probeTimeout) {
        this(config, poller, probeTimeout, null);
    }

    private AdminClient(
            AdminConfig config, Poller poller, @Nullable Duration probeTimeout, OwnView.@Nullable Purpose ownView) {
        this.config = config;
        this.poller = poller;
        timer = new EventLoop("admin-timer");
        workers = Executors.newCachedThreadPool(task -> new Thread(task, "admin-worker"));
        aliases = new ConcurrentHashMap<>();
        this.ownView = ownView;
        Clock clock = poller.clock();
        RemotingClientConfig defaults = RemotingClientConfig.DEFAULT;
        RemotingClientConfig remoting = new RemotingClientConfig(
                config.timeout(),
                1,
                MAX_FRAME_BYTES,
                defaults.maxOutstandingCalls(),
                defaults.maxQueuedBytes(),
                defaults.serializeType(),
                config.tls());
        try {
            client = new RemotingClient("admin", remoting, clock, timer);
        } catch (IOException unusable) {
            timer.close();
            throw AdminException.invalid("cannot set up TLS: " + unusable.getMessage());
        }
        stalls = probeTimeout == null ? null : new StallDetector(probeTimeout, clock, this::probe);
    }

    private AdminClient(AdminClient shared, Credential user, OwnView.@Nullable Purpose ownView) {
        config = shared.config.signedBy(user);
        poller = shared.poller;
        timer = shared.timer;
        workers = shared.workers;
        aliases = shared.aliases;
        client = shared.client;
        stalls = shared.stalls;
        leftOut = shared.leftOut;
        supported = shared.supported;
        this.ownView = ownView;
    }

    /** A client for operations on single topics and groups, which then need rights only on those. See {@link OwnView}. */
    public static AdminClient forTopicsAndGroups(AdminConfig config, Clock clock) {
        return new AdminClient(config, Poller.blocking(clock), null, OwnView.Purpose.CHANGE);
    }

    /** A client that signs as another user. It shares the threads and connections of this one, and must not be closed. */
    public AdminClient signedBy(Credential user) {
        return new AdminClient(this, user, null);
    }

    /** The same for display only: its lists have just what the user may see. See {@link OwnView}. */
    public AdminClient viewOf(Credential user) {
        return new AdminClient(this, user, OwnView.Purpose.DISPLAY);
    }

    /** The same for a user who changes its own topics and groups, and may have no right on the others or the cluster. */
    public AdminClient actingAs(Credential user) {
        return new AdminClient(this, user, OwnView.Purpose.CHANGE);
    }

    /** Whether lists may lack the topics and groups of other users. */
    public boolean hasOwnView() {
        return ownView != null && config.credential() != null;
    }

    /** A client whose queries are answered in full or denied. It must not be closed. */
    public AdminClient withWholeView() {
        Credential user = config.credential();
        return user == null ? this : signedBy(user);
    }

    /** A query for a list that a broker denies rather than omit this topic or group. */
    public Request including(Request query, @Nullable String topic, @Nullable String group) {
        return ownView != null && hasOwnView() ? new OwnView(query, ownView, topic, group) : query;
    }

    public List<String> nameServers() {
        return config.nameServers();
    }

    /** Names the broker groups whose absence fails no operation. */
    public void leaveOut(Set<String> brokers) {
        leftOut = Set.copyOf(brokers);
    }

    /** Makes each call to a Pharos server before 1.5 throw {@link UnsupportedServerException}, and send only a query of its release. */
    public void refuseUnsupportedServers() {
        supported = new SupportedServers();
    }

    /** Sets where warnings go, in place of the log. */
    public void onWarning(Consumer<String> listener) {
        warnings = listener;
    }

    /** Sets where notices go, for a client that runs one command. Without that, none is prepared. */
    public void onNotice(Consumer<String> listener) {
        notices = listener;
    }

    /** Tells the operator what an operation is about to do, unless it has done so for this subject. */
    public void noticeOnce(String subject, Supplier<List<String>> lines) {
        Consumer<String> listener = notices;
        if (listener != null && noticed.add(subject)) {
            lines.get().forEach(listener);
        }
    }

    /** Tells the operator of a consequence that does not stop an operation. */
    public void warn(String text) {
        warnings.accept(text);
        Optional.ofNullable(COLLECTED_WARNINGS.get()).ifPresent(collected -> collected.add(text));
    }

    /** Runs a task, and also adds the warnings that any client gives on this thread to a list. */
    public static <T, E extends Exception> T collectingWarnings(List<String> collected, Task<T, E> task) throws E {
        COLLECTED_WARNINGS.set(collected);
        try {
            return task.run();
        } finally {
            COLLECTED_WARNINGS.remove();
        }
    }

    /** See {@link #collectingWarnings}. */
    public interface Task<T, E extends Exception> {
        T run() throws E;
    }

    public boolean leavesOut(String broker) {
        return leftOut.contains(broker);
    }

    /** Whether this host is in another network than the servers, in which a server has no address of its own. */
    public boolean lacksAlias(String address) {
        return isInOtherNetwork && !hasAlias(address) && !nameServers().contains(address);
    }

    /** The fault of each name server's address, in their order; empty if one has none, or if any server has responded. */
    public List<NameServerFault> nameServerFaults() {
        return hasResponse || !faults.keySet().containsAll(nameServers())
                ? List.of()
                : nameServers().stream()
                        .map(address -> requireNonNull(faults.get(address)))
                        .toList();
    }

    private void addFault(String address, NameServerFault fault) {
        if (nameServers().contains(address)) {
            faults.put(address, fault);
        }
    }

    public boolean hasAlias(String address) {
        return aliases.containsKey(address);
    }

    public Clock clock() {
        return poller.clock();
    }

    public Poller poller() {
        return poller;
    }

    /** The timeout of one request. */
    public Duration timeout() {
        return config.timeout();
    }

    /** Returns the response if its code is SUCCESS or one of {@code acceptedCodes}. */
    public Command call(String address, Request request, int... acceptedCodes) {
        CallInterceptor interceptor = interceptors.get(Thread.currentThread());
        Command response = interceptor == null
                ? exchange(address, request)
                : interceptor.call(request, sent -> exchange(address, sent));
        int code = response.code();
        if (code != ResponseCode.SUCCESS && IntStream.of(acceptedCodes).noneMatch(accepted -> accepted == code)) {
            throw new AdminException(
                    AdminException.Kind.REJECTED,
                    code,
                    RefusalCause.of(code, response.ext(), response.remark()),
                    address + " refused " + request.spec().name() + " with code " + code + ": " + response.remark());
        }
        return response;
    }

    /** Wraps a call. */
    @FunctionalInterface
    public interface CallInterceptor {
        Command call(Request request, Function<Request, Command> send);
    }

    /** Runs a task, with an interceptor around the calls that it makes on this thread. */
    public <T> T intercepting(CallInterceptor interceptor, Supplier<T> task) {
        interceptors.put(Thread.currentThread(), interceptor);
        try {
            return task.get();
        } finally {
            interceptors.remove(Thread.currentThread());
        }
    }

    /** Returns the decoded body of a successful response. */
    public <T> T read(String address, Request request, Function<ByteBuffer, T> decoder) {
        return decode(address, call(address, request).body(), decoder);
    }

    /** Like {@link #read}, but empty if the server responds with {@code absentCode}. */
    public <T> Optional<T> find(String address, Request request, int absentCode, Function<ByteBuffer, T> decoder) {
        Command response = call(address, request, absentCode);
        return response.code() == absentCode
                ? Optional.empty()
                : Optional.of(decode(address, response.body(), decoder));
    }

    /** Decodes part of a response, and names the server if it is malformed. */
    public static <S, T> T decode(String address, S encoded, Function<S, T> decoder) {
        try {
            return decoder.apply(encoded);
        } catch (RequestFailed | IllegalArgumentException malformed) {
            throw AdminException.rejected("malformed response from " + address + ": " + malformed.getMessage());
        }
    }

    /** Applies a function to all items in parallel and keeps their order. Stops at the first failure. */
    public <K, T> Map<K, T> map(Collection<K> items, Function<K, T> function) {
        List<K> keys = List.copyOf(items);
        Map<K, T> values = new ConcurrentHashMap<>();
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> worker = () -> {
            try {
                for (int i = next.getAndIncrement(); i < keys.size(); i = next.getAndIncrement()) {
                    values.put(keys.get(i), function.apply(keys.get(i)));
                }
                return true;
            } finally {
                next.set(keys.size());
            }
        };
        try {
            for (Future<Boolean> done :
                    workers.invokeAll(Collections.nCopies(Math.min(PARALLELISM, keys.size()), worker))) {
                done.get();
            }
        } catch (InterruptedException interrupted) {
            throw AdminException.interrupted();
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failure);
        }
        Map<K, T> ordered = new LinkedHashMap<>();
        keys.forEach(key -> ordered.put(key, requireNonNull(values.get(key))));
        return ordered;
    }

    /** Queries all servers in parallel. A failure is recorded under the server's {@code toString()}. */
    public <K, T> Partial<Map<K, T>> gather(Collection<K> servers, Function<K, T> query) {
        Map<K, T> values = new LinkedHashMap<>();
        List<Outcome> failures = new ArrayList<>();
        map(servers, server -> attempt(server, query)).forEach((server, result) -> {
            result.value().ifPresent(value -> values.put(server, value));
            failures.addAll(result.failures());
        });
        return new Partial<>(values, failures);
    }

    /** Queries one server, and records a failure as {@link #gather} does. */
    public static <K, T> Partial<Optional<T>> attempt(K server, Function<K, T> query) {
        try {
            return new Partial<>(Optional.of(query.apply(server)), List.of());
        } catch (AdminException failure) {
            return new Partial<>(Optional.empty(), List.of(failure.on(server.toString())));
        }
    }

    private CompletableFuture<Command> probe(String address) {
        return send(address, nameServers().contains(address) ? new GetBrokerClusterInfo() : new GetBrokerRuntimeInfo());
    }

    private CompletableFuture<Command> send(String address, Request request) {
        if (request instanceof GetBrokerClusterInfo || request instanceof GetRouteInfo) {
            return sendSigned(address, Networks.withField(request, Networks.OWN_ADDRESSES, "true"))
                    .thenApply(response -> {
                        if (response.ext().get(Networks.ALIASES) != null) {
                            isInOtherNetwork = true;
                        }
                        aliases.putAll(
                                Networks.pairs(requireNonNullElse(response.ext().get(Networks.ALIASES), "")));
                        return response;
                    });
        }
        return sendSigned(address, request);
    }

    private CompletableFuture<Command> sendSigned(String address, Request request) {
        Credential credential = config.credential();
        return client.call(
                aliases.getOrDefault(address, address),
                credential == null
                        ? request
                        : new SignedRequest(
                                ownView != null && ownView.covers(request) ? new OwnView(request, ownView) : request,
                                credential),
                config.timeout());
    }

    private Command exchange(String address, Request request) {
        SupportedServers servers = supported;
        if (servers != null) {
            servers.check(address, request, nameServers().contains(address), query -> await(address, query));
        }
        Command response = nameServers().contains(address)
                ? silent.call(address, request, sent -> await(address, sent))
                : await(address, request);
        if (response.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            hasResponse = true;
        } else if (request instanceof GetBrokerClusterInfo || request instanceof GetRouteInfo) {
            addFault(address, NameServerFault.OTHER_SERVER);
        }
        return response;
    }

    private Command await(String address, Request request) {
        try {
            return stalls == null ? send(address, request).get() : stalls.call(address, () -> send(address, request));
        } catch (InterruptedException interrupted) {
            throw AdminException.interrupted();
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof IOException broken) {
                addFault(
                        address,
                        broken.getCause() instanceof ConnectException
                                ? NameServerFault.NO_CONNECTION
                                : NameServerFault.CLOSED);
            }
            String cause = address + " (" + reason(requireNonNullElse(failure.getCause(), failure)) + "); ";
            throw new AdminException(
                    AdminException.Kind.UNREACHABLE,
                    (nameServers().contains(address) ? "no answer from name server " : "no response from broker ")
                            + cause
                            + (nameServers().equals(List.of(address))
                                    ? "see that it runs there, or name another one with -n"
                                    : lacksAlias(address)
                                            ? "it has no address in the network of this host; see advertisedAddresses and networkAliases"
                                            : "check that it is running and reachable from this host"));
        }
    }

    /** Netty's native transport describes a refused connection by its system call and error number, and repeats the address. */
    private static String reason(Throwable failure) {
        return String.valueOf(failure.getMessage())
                .replaceFirst("\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ", "")
                .replaceFirst("^no connection to \\S+ (Connection refused): \\S+$", "$1");
    }

    @Override
    public void close() {
        workers.shutdownNow();
        client.close();
        timer.close();
    }
}
