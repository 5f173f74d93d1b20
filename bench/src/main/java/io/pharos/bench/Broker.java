package io.pharos.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A broker under measurement. Owned by one thread. */
final class Broker implements AutoCloseable {
    private static final Pattern OFFSET = Pattern.compile("\"offset\":\"(\\d+)\"");

    private final Server.Launcher launcher;
    private final Server.Kind kind;
    private final Server.Plan plan;
    private Server server;

    private Broker(Server.Kind kind, Server.Launcher launcher, Server.Plan plan) throws IOException {
        this.kind = kind;
        this.launcher = launcher;
        this.plan = plan;
        server = Server.start(kind, launcher, plan, Server.Question.ANY);
    }

    /** Starts one with an empty store, that of the original's defaults but for what is said here. */
    static Broker start(Server.Kind kind, Server.Launcher launcher, boolean syncFlush) throws IOException {
        return start(kind, launcher, syncFlush, Map.of());
    }

    /** The same with further settings. */
    static Broker start(Server.Kind kind, Server.Launcher launcher, boolean syncFlush, Map<String, String> more)
            throws IOException {
        Map<String, String> settings = new HashMap<>(more);
        Server.Plan plan = Server.Plan.fresh(Server.Role.BROKER, settings);
        Path store = plan.home().resolve("store");
        settings.put("storePathRootDir", store.toString());
        settings.put("storePathCommitLog", store.resolve("commitlog").toString());
        settings.put("brokerClusterName", "bench");
        settings.put("brokerName", "broker-a");
        settings.put("brokerIP1", "127.0.0.1");
        settings.put("flushDiskType", syncFlush ? "SYNC_FLUSH" : "ASYNC_FLUSH");
        if (kind == Server.Kind.ORIGINAL) {
            settings.put("haListenPort", Integer.toString(portAwayFrom(plan.port())));
        } else {
            // Its default would be among the ports that the system gives to the generator's connections.
            settings.put("metricsPort", "0");
        }
        return new Broker(kind, launcher, plan);
    }

    /** The original listens on the port two below its own, too. */
    private static int portAwayFrom(int port) throws IOException {
        int other = Server.freePort();
        while (Math.abs(other - port) <= 2) {
            other = Server.freePort();
        }
        return other;
    }

    Server.Kind kind() {
        return kind;
    }

    Server server() {
        return server;
    }

    int port() {
        return server.port();
    }

    /** Offset behind the last message of a queue. */
    long maxOffset(String topic, int queue) throws IOException {
        String answer = server.ask(ClientFrames.maxOffset(topic, queue));
        Matcher offset = OFFSET.matcher(answer);
        if (!offset.find()) {
            throw new IOException("no offset of queue " + queue + " in " + answer);
        }
        return Long.parseLong(offset.group(1));
    }

    /** Kills the process and starts it again on the same files, until a question is answered as expected. */
    void crash(Server.Question question) throws IOException {
        server.kill();
        server = Server.start(kind, launcher, plan, question);
    }

    /**
     * What one run cost the broker.
     *
     * @param dirtied bytes that it gave the system to write
     * @param written bytes that the disk wrote, whoever caused it
     */
    record Cost(Generator.Run run, ProcessCost.Spent spent, long dirtied, long written) {}

    /** Something that drives the broker. */
    interface Drive {
        Generator.Run run() throws IOException;
    }

    Cost measure(Drive drive) throws IOException {
        long pid = server.pid();
        ProcessCost before = ProcessCost.of(pid);
        long dirtied = ProcessCost.dirtiedBytes(pid);
        long written = ProcessCost.diskBytes(plan.home());
        Generator.Run run = drive.run();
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
