package io.pharos.app;

import io.pharos.admin.AdminBuilder;
import io.pharos.admin.AdminFailure;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.client.error.PharosException;
import io.pharos.console.demo.DemoShop;
import io.pharos.remoting.TlsClientConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** {@code pharos standalone --demo}: the shop, its temporary directory, and the settings that keep that small. */
final class StandaloneDemo implements AutoCloseable {
    private static final List<String> OPTIONS_WITH_DATA = List.of("--data", "--configFile", "--drill", "--node");
    private static final List<String> KEYS_WITH_DATA = List.of(
            "storePathRootDir",
            "storePathCommitLog",
            "tieredStoreUrl",
            "nameserver.dataDir",
            "nameserver.kvConfigPath",
            "nameserver.controllerStorePath");

    private final DemoDirectory directory;
    private @Nullable DemoShop shop;

    private StandaloneDemo(DemoDirectory directory) {
        this.directory = directory;
    }

    /** Refuses whatever could put the shop's messages into a store that outlives the demo. */
    static void validate(CommandLine line, Set<String> settings, int replicas) {
        List<String> conflicts = Stream.of(
                        OPTIONS_WITH_DATA.stream().filter(line.getParseResult()::hasMatchedOption),
                        KEYS_WITH_DATA.stream().filter(settings::contains).map(key -> "--set " + key),
                        Stream.of("--replicas").filter(option -> replicas != 1))
                .flatMap(names -> names)
                .toList();
        if (!conflicts.isEmpty()) {
            throw new CommandLine.ParameterException(
                    line, "--demo runs one broker on a temporary store; leave out " + String.join(" and ", conflicts));
        }
    }

    static StandaloneDemo create() throws IOException {
        Path parent = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return new StandaloneDemo(DemoDirectory.create(parent));
        } catch (IOException failure) {
            throw new IOException(
                    "cannot create a directory in " + parent + " (" + failure
                            + "); choose another with PHAROS_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY",
                    failure);
        }
    }

    Path directory() {
        return directory.path();
    }

    /** Small files that are deleted after an hour, and names that no broker of the user has. The given settings win. */
    static Map<String, String> withDefaults(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(Map.of(
                "brokerClusterName", "DemoCluster",
                "brokerName", "demo",
                "fileReservedTime", "1",
                "deleteWhen", IntStream.range(0, 24).mapToObj(Integer::toString).collect(Collectors.joining(";")),
                "mappedFileSizeCommitLog", "8388608",
                "mappedFileSizeConsumeQueue", "200000",
                "maxHashSlotNum", "50000",
                "maxIndexNum", "200000"));
        all.putAll(settings);
        return all;
    }

    synchronized DemoShop openShop(AdminConfig connection, String cluster) throws IOException {
        LogSetup.hideListenerFailures();
        String nameServers = String.join(";", connection.nameServers());
        AdminBuilder admin = PharosAdmin.builder(nameServers).cluster(cluster);
        ClientBuilder client = PharosClient.builder(nameServers);
        TlsClientConfig tls = connection.tls();
        if (tls != null) {
            admin.tls(tls);
            client.tls(tls);
        }
        try {
            shop = DemoShop.start(admin, client, Clock.system());
            return shop;
        } catch (AdminFailure | PharosException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    synchronized void closeShop() {
        if (shop != null) {
            shop.close();
            shop = null;
        }
    }

    static void printTour(PrintWriter out, String address) {
        out.println("A demo shop is running. Its data is deleted when it stops.");
        out.println("Look in the console, or in another terminal (in a checkout, use ./pharos):");
        String format = "  %-" + (40 + address.length()) + "s # %s%n";
        String at = " -n " + address;
        out.printf(
                format, "pharos group describe " + DemoShop.SHIPPING + at, "why " + DemoShop.LATE_ORDER + " is late");
        out.printf(format, "pharos dlq list " + DemoShop.SHIPPING + at, "dead letters");
        out.printf(format, "pharos group describe " + DemoShop.ANALYTICS + at, "a slow group");
        out.printf(format, "pharos group describe " + DemoShop.BILLING + at, "retries, and a canary");
    }

    /** Deletes the data. The servers must have stopped. */
    @Override
    public void close() {
        directory.close();
    }
}
