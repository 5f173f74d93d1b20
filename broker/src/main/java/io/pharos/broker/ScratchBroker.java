package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.broker.admin.warmup.ScratchLoad;
import io.pharos.broker.admin.warmup.ScratchThreads;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.auth.Credential;
import io.pharos.server.config.InvalidConfig;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A second broker in this JVM, which serves a {@link ScratchLoad} on loopback. It has no name server and no metrics. */
final class ScratchBroker implements WarmUp.Work {
    private static final Logger LOG = LoggerFactory.getLogger(ScratchBroker.class);
    private static final String NAME = "warm-up";
    private static final long MIN_FREE_DISK_BYTES = 4L << 30;

    private final BrokerConfig real;
    private final Clock clock;
    private final Path directory;

    /** Removes the files that a crash has left. */
    ScratchBroker(BrokerConfig real, Clock clock) {
        this.real = real;
        this.clock = clock;
        directory = real.configFolder().resolveSibling(NAME);
        removeFiles();
    }

    @Override
    public void run(BooleanSupplier continues) throws IOException {
        Runtime jvm = Runtime.getRuntime();
        if (jvm.totalMemory() - jvm.freeMemory() > jvm.maxMemory() / 2
                || Files.getFileStore(real.configFolder()).getUsableSpace() < MIN_FREE_DISK_BYTES) {
            throw new IOException("it needs half of the heap, and 4 GiB on the disk");
        }
        serve(continues);
    }

    /** Runs the load, whatever room there is. */
    void serve(BooleanSupplier continues) throws IOException {
        String secret = real.get(ServerKeys.AUTHENTICATION) ? UUID.randomUUID().toString() : null;
        try {
            startAndRun(secret, continues);
        } finally {
            removeFiles();
        }
    }

    private void startAndRun(@Nullable String secret, BooleanSupplier continues) throws IOException {
        if (continues.getAsBoolean()) {
            BrokerConfig config = config(secret);
            Credential user = secret == null ? null : new Credential(NAME, secret);
            ScratchThreads.run(() -> {
                try (Broker broker = Broker.start(config, BrokerThreads.start(config, clock), List.of());
                        ScratchLoad load = new ScratchLoad(broker.port(), user, clock, continues)) {
                    load.traffic();
                }
                return true;
            });
        }
    }

    private BrokerConfig config(@Nullable String secret) throws IOException {
        Map<String, String> flags = new HashMap<>(ScratchLoad.brokerSettings(directory));
        if (secret != null) {
            flags.put("authenticationEnabled", "true");
            flags.put("authorizationEnabled", "true");
            flags.put("initAuthenticationUser", "{\"username\":\"" + NAME + "\",\"password\":\"" + secret + "\"}");
        }
        try {
            return BrokerConfig.reader().flags(flags).build();
        } catch (InvalidConfig invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    private void removeFiles() {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            } catch (IOException | UncheckedIOException failure) {
                LOG.warn(
                        "scratch store not removed, delete it directory=[{}] reason=[{}]",
                        directory,
                        failure.toString());
            }
        }
    }
}
