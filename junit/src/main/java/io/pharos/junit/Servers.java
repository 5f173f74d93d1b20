package io.pharos.junit;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.client.PharosClient;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.BindFailed;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.server.config.InvalidConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** A name server and a broker on loopback, with a temporary directory and a client. */
final class Servers implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String BROKER_NAME = "broker-a";
    private static final int PORT_ATTEMPTS = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_PERIOD = Duration.ofMillis(2);

    /** Small files, and no refusals on a developer's nearly full disk. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "bindAddress", LOOPBACK,
            "metricsPort", "-1",
            "brokerName", BROKER_NAME,
            "mappedFileSizeCommitLog", "33554432",
            "mappedFileSizeConsumeQueue", "200000",
            "maxHashSlotNum", "10000",
            "maxIndexNum", "200000",
            "diskMaxUsedSpaceRatio", "95",
            "diskSpaceCleanForciblyRatio", "99",
            "diskSpaceWarningLevelRatio", "99");

    final AdjustableClock clock = new AdjustableClock();
    final NameServer nameServer;
    final Broker broker;
    final PharosClient client;

    /** 0 without gRPC. */
    final int grpcPort;

    private final RemotingClient admin;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    Servers(Map<String, String> settings, boolean servesGrpc) {
        try {
            Path directory = Files.createTempDirectory("pharos-junit");
            opened.push(() -> delete(directory));
            nameServer = keep(NameServer.start(
                    NameServerConfig.reader()
                            .flags(Map.of(
                                    "bindAddress",
                                    LOOPBACK,
                                    "listenPort",
                                    "0",
                                    "metricsPort",
                                    "-1",
                                    "dataDir",
                                    directory.resolve("nameserver").toString()))
                            .build(),
                    Clock.system()));
            Map<String, String> flags = new HashMap<>(DEFAULTS);
            flags.putIfAbsent("clockJumpHoldSeconds", "0");
            flags.put("namesrvAddr", nameServer.address());
            flags.put("storePathRootDir", directory.resolve("broker").toString());
            flags.putAll(settings);
            // It is closed after the broker, which still loads classes while it stops.
            GrpcLoader grpc = servesGrpc ? keep(GrpcLoader.unpack(directory.resolve("grpc"))) : null;
            broker = keep(startBroker(flags, clock));
            grpcPort = grpc == null ? 0 : grpc.serve(broker.core());
            admin = keep(new RemotingClient(
                    "pharos-junit", RemotingClientConfig.DEFAULT, Clock.system(), keep(new EventLoop("pharos-junit"))));
            client = keep(PharosClient.builder(nameServer.address())
                    .name("pharos-junit")
                    .requestTimeout(TIMEOUT)
                    .connect());
            awaitRoute("SELF_TEST_TOPIC", 1);
        } catch (IOException | InvalidConfig | RuntimeException failure) {
            close();
            throw new IllegalStateException("Pharos did not start: " + failure.getMessage(), failure);
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    /** A broker needs its port's number before it binds, and another process may take it in between. */
    private static Broker startBroker(Map<String, String> settings, Clock clock) throws IOException, InvalidConfig {
        for (int attempt = 1; ; attempt++) {
            Map<String, String> flags = new HashMap<>(settings);
            try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                flags.putIfAbsent("listenPort", Integer.toString(probe.getLocalPort()));
            }
            try {
                return Broker.start(BrokerConfig.reader().flags(flags).build(), clock);
            } catch (BindFailed taken) {
                if (attempt == PORT_ATTEMPTS) {
                    throw taken;
                }
            }
        }
    }

    void createTopic(String name, int queues, Map<String, String> attributes) {
        TopicConfig topic = new TopicConfig(
                name, queues, queues, Permission.READ | Permission.WRITE, 0, false, "SINGLE_TAG", attributes);
        create("topic", new CreateTopic(topic, "TBW102", null));
        awaitRoute(name, queues);
    }

    void createGroup(String name, int maxRetries, boolean ordered, Map<String, String> attributes) {
        GroupConfig group = GroupConfig.of(name).withOrder(ordered).withAttributes(attributes);
        create("group", new CreateGroup(RetryPolicy.withLimit(group, maxRetries, true)));
    }

    private void create(String kind, Request request) {
        Command response = admin.call(broker.address(), request, TIMEOUT).join();
        if (response.code() != ResponseCode.SUCCESS) {
            throw new IllegalArgumentException("the " + kind + " was not created: " + response.remark());
        }
    }

    private void awaitRoute(String topic, int queues) {
        long deadline = clock.monotonicNanos() + TIMEOUT.toNanos();
        while (!hasRoute(topic, queues)) {
            if (clock.monotonicNanos() - deadline > 0) {
                throw new IllegalStateException("the broker did not register topic " + topic + "; see its log");
            }
            LockSupport.parkNanos(POLL_PERIOD.toNanos());
        }
    }

    private boolean hasRoute(String topic, int queues) {
        Command response = admin.call(nameServer.address(), new GetRouteInfo(topic, true, false, null), TIMEOUT)
                .join();
        return response.code() == ResponseCode.SUCCESS
                && RouteCodec.decode(response.body()).queues().stream().anyMatch(data -> data.writeQueues() == queues);
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }

    /** Closes everything, also if one part fails. */
    @Override
    public void close() {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception failure) {
                LoggerFactory.getLogger(Servers.class).warn("test servers not cleaned up", failure);
            }
        }
    }
}
