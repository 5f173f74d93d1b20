package io.pharos.broker.replication.failover;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The controllers that replaced those of {@code controllerAddr}, kept across restarts. Thread-safe. */
public final class LearnedControllers {
    private static final Logger LOG = LoggerFactory.getLogger(LearnedControllers.class);

    private final GenerationalFile file;
    private volatile List<String> wanted;
    private List<String> stored;

    /** The value of {@code controllerAddr} under which they were learned. */
    private final GenerationalFile origin;

    private byte[] configured = {};

    public LearnedControllers(Path directory, FileOps ops) throws IOException {
        file = GenerationalFile.sealed(directory.resolve("controllers"), 2, ops);
        stored = file.load()
                .content()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).lines().toList())
                .orElse(List.of());
        wanted = stored;
        origin = GenerationalFile.sealed(directory.resolve("configured-controllers"), 2, ops);
    }

    /** The learned addresses, and then the other configured ones. A change of the configured ones ends the learned. Call it at the start. */
    public synchronized List<String> before(List<String> configured) throws IOException {
        byte[] now = String.join("\n", configured).getBytes(StandardCharsets.UTF_8);
        if (origin.load().content().filter(then -> !Arrays.equals(then, now)).isPresent()) {
            wanted = List.of();
        }
        this.configured = now;
        write();
        return Stream.concat(wanted.stream(), configured.stream()).distinct().toList();
    }

    /** Replaces the list, and writes it on the executor. */
    public void set(List<String> addresses, Executor blocking) {
        if (!addresses.equals(wanted)) {
            wanted = addresses;
            blocking.execute(this::write);
        }
    }

    private synchronized void write() {
        List<String> next = wanted;
        try {
            if (!next.equals(stored)) {
                file.write(String.join("\n", next).getBytes(StandardCharsets.UTF_8));
                stored = next;
            }
            if (!next.isEmpty() && !Arrays.equals(origin.load().content().orElse(null), configured)) {
                origin.write(configured);
            }
        } catch (IOException failure) {
            LOG.warn(
                    "new controllers not stored, set controllerAddr before the next start controllers=[{}]",
                    next,
                    failure);
        }
    }
}
