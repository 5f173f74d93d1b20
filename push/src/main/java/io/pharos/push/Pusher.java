package io.pharos.push;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.client.PharosClient;
import io.pharos.remoting.BindFailed;
import io.pharos.server.http.Check;
import io.pharos.server.http.HttpEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a changing list of targets. Thread-safe. */
public final class Pusher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Pusher.class);
    private static final Duration SCRAPE_TIMEOUT = Duration.ofSeconds(5);

    /** An open request has its body twice, and as much again may be prefetched. */
    private static final int HEAP_PER_OPEN_BYTE = 8;

    private final PharosClient client;
    private final Clock clock;
    private final long maxOpenBytes = Runtime.getRuntime().maxMemory() / HEAP_PER_OPEN_BYTE;
    private final Map<String, TargetRunner> runners = new ConcurrentSkipListMap<>();
    private final List<CompletableFuture<?>> stopping = new ArrayList<>();
    private final EventLoop timer = new EventLoop("push-timer");
    private final PushMetrics metrics;
    private volatile boolean isFileValid = true;
    private volatile boolean isClosed;
    private volatile long maxOpenBytesPerTarget = maxOpenBytes;
    private @Nullable HttpEndpoint monitoring;

    /** It has no target yet. The client must outlive it. */
    public Pusher(PharosClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
        metrics = new PushMetrics(runners, () -> isFileValid);
    }

    /**
     * Serves metrics, health and readiness until {@link #close}.
     *
     * @param option names the address in an error
     * @return the base URL
     */
    public synchronized String serveMetrics(InetSocketAddress address, String option) throws IOException {
        HttpEndpoint.Setup setup = new HttpEndpoint.Setup(
                address.getHostString(), address.getPort(), new BindFailed.Setting(option, option, ""), SCRAPE_TIMEOUT);
        monitoring = HttpEndpoint.start(
                setup, metrics.registry, () -> Check.Verdict.good("ok"), this::readiness, timer, clock);
        return monitoring.url();
    }

    /** An endpoint that is down does not count, because another instance would not help. */
    private Check.Verdict readiness() {
        if (isClosed || runners.isEmpty()) {
            return Check.Verdict.bad(isClosed ? "stopping" : "starting");
        }
        for (Map.Entry<String, TargetRunner> runner : runners.entrySet()) {
            String problem = runner.getValue().problem();
            if (problem != null) {
                return Check.Verdict.bad("group " + runner.getKey() + ": " + problem);
            }
        }
        return Check.Verdict.good("ready");
    }

    /** Starts, replaces and stops targets in the background, and leaves the unchanged ones alone. Each has its own group. */
    public synchronized void run(List<Target> targets) {
        if (isClosed) {
            return;
        }
        maxOpenBytesPerTarget = maxOpenBytes / Math.max(1, targets.size());
        for (Target target : targets) {
            runners.computeIfAbsent(
                            target.group(),
                            group -> new TargetRunner(
                                    target, client, metrics.add(group), () -> maxOpenBytesPerTarget, clock))
                    .run(target);
        }
        List<String> removed = new ArrayList<>(runners.keySet());
        removed.removeAll(targets.stream().map(Target::group).toList());
        stopping.removeIf(CompletableFuture::isDone);
        for (String group : removed) {
            LOG.info("target removed group=[{}]", group);
            stopping.add(Objects.requireNonNull(runners.remove(group)).stop());
            metrics.remove(group);
        }
    }

    /** Sets the metric that says whether the targets are those of the file. */
    public void setFileValid(boolean value) {
        isFileValid = value;
    }

    /** Waits for the open requests, each up to its timeout, and returns all other messages to their groups. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        runners.values().forEach(runner -> stopping.add(runner.stop()));
        try {
            CompletableFuture.allOf(stopping.toArray(CompletableFuture<?>[]::new))
                    .join();
        } finally {
            if (monitoring != null) {
                monitoring.close();
            }
            timer.close();
        }
    }
}
