package io.pharos.bench.subject;

import io.pharos.bench.load.ClientFrames;
import io.pharos.bench.load.Generator;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.ProcessCost;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A broker under measurement. Owned by one thread. */
public final class Broker implements Subject, Closeable {
    private static final Pattern OFFSET = Pattern.compile("\"offset\":\"(\\d+)\"");

    private final Server.Launcher launcher;
    private final Server.Kind kind;
    private final Server.Plan plan;
    private Server server;

    private Broker(Server.Kind kind, Server.Launcher launcher, Server.Plan plan) throws IOException {
        this.kind = kind;
        this.launcher = launcher;
        this.plan = plan;
        server = Server.start(kind, launcher, plan, Server.StartupProbe.ANY);
    }

    /** Starts a broker with an empty store and Apache RocketMQ's defaults, except for the settings made here. */
    public static Broker start(Server.Kind kind, Server.Launcher launcher, boolean syncFlush) throws IOException {
        return start(kind, launcher, syncFlush, Map.of());
    }

    /** Starts a broker with additional settings. */
    public static Broker start(Server.Kind kind, Server.Launcher launcher, boolean syncFlush, Map<String, String> more)
            throws IOException {
        Map<String, String> settings = new HashMap<>(more);
        Server.Plan plan = Server.Plan.fresh(Server.Role.BROKER, settings);
        Path store = plan.home().resolve("store");
        settings.put("storePathRootDir", store.toString());
        settings.put("storePathCommitLog", store.resolve("commitlog").toString());
        settings.put("brokerClusterName", "bench");
        settings.putIfAbsent("brokerName", "broker-a");
        settings.put("brokerIP1", "127.0.0.1");
        settings.put("flushDiskType", syncFlush ? "SYNC_FLUSH" : "ASYNC_FLUSH");
        if (kind == Server.Kind.APACHE) {
            settings.put("haListenPort", Integer.toString(portAwayFrom(plan.port())));
        } else {
            // The default port would be in the ephemeral range that the generator's connections use.
            settings.put("metricsPort", "0");
        }
        return new Broker(kind, launcher, plan);
    }

    /** Apache RocketMQ also listens on its port minus two. */
    private static int portAwayFrom(int port) throws IOException {
        int other = Machine.freePort();
        while (Math.abs(other - port) <= 2) {
            other = Machine.freePort();
        }
        return other;
    }

    @Override
    public String label() {
        return kind.label();
    }

    @Override
    public void resume() throws IOException {
        server.freeze(false);
    }

    @Override
    public void suspend() throws IOException {
        // Otherwise a faster broker would leave the next one a busier disk.
        server.settle();
        server.freeze(true);
    }

    @Override
    public List<Long> compilingPids() {
        return List.of(server.pid());
    }

    public Server server() {
        return server;
    }

    public int port() {
        return server.port();
    }

    /** Returns the offset after the last message of a queue. */
    public long maxOffset(String topic, int queue) throws IOException {
        String response = server.call(ClientFrames.maxOffset(topic, queue));
        Matcher offset = OFFSET.matcher(response);
        if (!offset.find()) {
            throw new IOException("no offset of queue " + queue + " in " + response);
        }
        return Long.parseLong(offset.group(1));
    }

    /** Kills the process, restarts it on the same files, and waits until the probe succeeds. */
    public void crash(Server.StartupProbe probe) throws IOException {
        server.kill();
        server = Server.start(kind, launcher, plan, probe);
    }

    /**
     * The broker's resource usage in one run.
     *
     * @param dirtied the bytes that it wrote to the page cache
     * @param written the bytes that the disk wrote, for any process
     */
    public record Cost(Generator.Run run, ProcessCost.Spent spent, long dirtied, long written) {}

    /** A load that drives the broker. */
    public interface Driver {
        Generator.Run run() throws IOException;
    }

    public Cost measure(Driver driver) throws IOException {
        long pid = server.pid();
        ProcessCost before = ProcessCost.of(pid);
        long dirtied = ProcessCost.dirtiedBytes(pid);
        long written = ProcessCost.diskBytes(plan.home());
        Generator.Run run = driver.run();
        return new Cost(
                run,
                ProcessCost.of(pid).since(before),
                ProcessCost.dirtiedBytes(pid) - dirtied,
                ProcessCost.diskBytes(plan.home()) - written);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
