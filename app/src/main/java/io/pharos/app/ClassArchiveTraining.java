package io.pharos.app;

import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.admin.warmup.ScratchLoad;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.server.config.InvalidConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The program from which the launcher records its class archive: a name server, a broker under load and some commands. The
 * servers listen on loopback, and take no setting from the environment, so they cannot reach a real cluster.
 */
final class ClassArchiveTraining {
    /** One group's pops and pulls of the backlog. */
    private static final int BACKLOG_STEPS = 100;

    /** One round with each kind of header. */
    private static final int TRAFFIC_STEPS = 2;

    private ClassArchiveTraining() {}

    /** The argument is a directory for the servers' files. */
    public static void main(String[] args) throws IOException, InvalidConfig {
        Path directory = Path.of(args[0]);
        run("broker", "--help");
        NameServerConfig config = NameServerConfig.reader()
                .flags(Map.of(
                        "bindAddress",
                        ScratchLoad.HOST,
                        "listenPort",
                        "0",
                        "metricsPort",
                        "0",
                        "dataDir",
                        directory.resolve("nameserver").toString()))
                .build();
        try (NameServer nameServer = NameServer.start(config, Clock.system())) {
            String address = ScratchLoad.HOST + ":" + nameServer.port();
            try (Broker broker = startBroker(directory, address);
                    ScratchLoad load = new ScratchLoad(broker.port(), null, Clock.system(), () -> true)) {
                load.storeBacklog();
                run("produce", "training", "hello", "--timeout", "1m", "-n", address);
                run("topic", "list", "--timeout", "1m", "-n", address);
            }
            AtomicInteger steps = new AtomicInteger(BACKLOG_STEPS);
            try (Broker broker = startBroker(directory, address);
                    ScratchLoad load =
                            new ScratchLoad(broker.port(), null, Clock.system(), () -> steps.getAndDecrement() > 0)) {
                load.drainBacklog();
                steps.set(TRAFFIC_STEPS);
                load.traffic();
            }
        }
    }

    private static Broker startBroker(Path directory, String nameServer) throws IOException, InvalidConfig {
        Map<String, String> flags = new HashMap<>(ScratchLoad.brokerSettings(directory.resolve("broker")));
        flags.putAll(Map.of("namesrvAddr", nameServer, "metricsPort", "0"));
        Broker broker = BrokerCommand.start(BrokerConfig.reader().flags(flags).build());
        String unused = BrokerCommand.awaitBootMessage(broker);
        return broker;
    }

    private static void run(String... command) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        if (Main.run(out, out, command) != 0) {
            throw new IOException("'pharos " + String.join(" ", command) + "' has failed: " + text);
        }
    }
}
