package io.pharos.broker.failover.internal;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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

    public LearnedControllers(Path directory, FileOps ops) throws IOException {
        file = GenerationalFile.sealed(directory.resolve("controllers"), 2, ops);
        stored = file.load()
                .content()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).lines().toList())
                .orElse(List.of());
        wanted = stored;
    }

    /** The learned addresses, and then the other configured ones. */
    public List<String> before(List<String> configured) {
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
        } catch (IOException failure) {
            LOG.warn(
                    "new controllers not stored, set controllerAddr before the next start controllers=[{}]",
                    next,
                    failure);
        }
    }
}
