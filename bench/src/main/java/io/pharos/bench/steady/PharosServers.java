package io.pharos.bench.steady;

import com.google.common.io.Closer;
import io.pharos.base.Clock;
import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.pop.LiteWorkloads;
import io.pharos.bench.process.Machine;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts Pharos for the benchmark. */
final class PharosServers {
    private static final int SEGMENT_MIB = 1024;

    /** At 10,000 messages per second, a segment is full in about this time. */
    private static final Duration SEGMENT_TIME = Duration.ofSeconds(90);

    private final Path launcher;
    private final Closer opened;
    private final Map<String, String> settings = new HashMap<>();
    private final int metricsPort = Machine.freePort();

    PharosServers(Path launcher, Closer opened) throws IOException {
        this.launcher = launcher;
        this.opened = opened;
        settings.put("metricsPort", Integer.toString(metricsPort));
    }

    /**
     * The shortest retention is an hour. The store therefore starts with segments that are nearly so old, and one of them
     * expires for each new one.
     */
    PharosServers deletingFor(Duration time) throws IOException {
        Path store = Files.createTempDirectory("bench-store-");
        opened.register(() -> Machine.deleteTree(store));
        settings.put("storePathRootDir", store.toString());
        settings.put("fileReservedTime", "1");
        settings.put(
                "deleteWhen", IntStream.range(0, 24).mapToObj("%02d"::formatted).collect(Collectors.joining(";")));
        Host host = Host.parse("127.0.0.1:10911");
        ByteBuffer body = ByteBuffer.allocate(1 << 20);
        for (long segment = 1; segment <= time.dividedBy(SEGMENT_TIME); segment++) {
            Clock past = behind(Duration.ofHours(1).minus(SEGMENT_TIME.multipliedBy(segment)));
            try (MessageStore old = MessageStore.open(
                    StoreSettings.in(store, host), ReadLimits.DEFAULT, 0, past, (topic, queue, next) -> {})) {
                // A record is a little larger than its body.
                for (int i = 0; i < SEGMENT_MIB - 1; i++) {
                    old.append(new Message("old", 0, 0, 0, 0, host, 0, 0, "", body.duplicate()), false)
                            .join();
                }
            }
        }
        return this;
    }

    private static Clock behind(Duration time) {
        return new Clock() {
            @Override
            public long wallMillis() {
                return Clock.system().wallMillis() - time.toMillis();
            }

            @Override
            public long monotonicNanos() {
                return Clock.system().monotonicNanos();
            }
        };
    }

    Servers start(Client client, int replicas) throws IOException {
        return serversOf(
                opened.register(
                        replicas == 1
                                ? new PharosSystem(launcher, settings)
                                : PharosSystem.withCopies(launcher, replicas, settings)),
                client);
    }

    /** Lite topics fill the heap of 4 GiB, at about 110 bytes for each. */
    Servers startWithLargeHeap(Client client, int liteTopics) throws IOException {
        PharosSystem pharos = opened.register(new PharosSystem(launcher, settings, List.of("-Xms4g", "-Xmx4g")));
        try (BlockingConnection broker = new BlockingConnection(pharos.broker().port())) {
            broker.callChecked(LiteWorkloads.createTopic());
            broker.sendAll(liteTopics, LiteWorkloads::sendRequest);
        }
        return serversOf(pharos, client);
    }

    private Servers serversOf(PharosSystem pharos, Client client) throws IOException {
        pharos.createTopics(List.of(Servers.TOPIC), Servers.QUEUES);
        return new Servers(
                client,
                pharos.address(),
                pharos.serverPids(),
                List.of(URI.create("http://127.0.0.1:" + metricsPort + "/metrics")));
    }
}
