package io.pharos.bench.pop;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.pharos.bench.access.AccessWorkloads;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.subject.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The process with which Apache RocketMQ serves gRPC. */
final class ApacheProxy implements AutoCloseable {

    private static final Map<String, Object> SECURED = Map.of(
            "authenticationEnabled",
            true,
            "authorizationEnabled",
            true,
            "authenticationMetadataProvider",
            "org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider",
            "authorizationMetadataProvider",
            "org.apache.rocketmq.proxy.auth.ProxyAuthorizationMetadataProvider",
            "innerClientAuthenticationCredentials",
            String.valueOf(AccessWorkloads.SECURED.get("innerClientAuthenticationCredentials")));

    private final Path home;
    private final Process process;

    enum Mode {
        /** The broker runs in the proxy's process. */
        LOCAL,
        /** The proxy calls a separate broker. */
        CLUSTER
    }

    /**
     * How to start a proxy.
     *
     * @param root the root of the checkout
     * @param brokerPort the port of the broker that it starts in local mode
     * @param secured whether authentication and authorization are on; only for local mode
     */
    record Plan(Path root, Mode mode, int nameServerPort, int grpcPort, int brokerPort, boolean secured) {}

    ApacheProxy(Plan plan, List<String> jvmOptions) throws IOException {
        home = Files.createTempDirectory("bench-");
        String classPath =
                Files.readString(plan.root.resolve("testing/interop/peers/proxy-5.5.0/target/classpath.txt"));
        List<String> options = new ArrayList<>(Server.Launcher.OPENED);
        options.addAll(jvmOptions);
        options.addAll(List.of("-Duser.home=" + home, "-Drocketmq.home.dir=" + home));
        List<String> command = Processes.java(options, classPath.trim());
        command.addAll(List.of(
                "org.apache.rocketmq.proxy.ProxyStartup",
                "-pm",
                plan.mode.name().toLowerCase(Locale.ROOT),
                "-pc",
                writeProxyConfig(plan).toString()));
        if (plan.mode == Mode.LOCAL) {
            command.addAll(List.of("-bc", writeBrokerConfig(plan).toString()));
        }
        process = Processes.startUntil("startup successfully", command, home.resolve("out.log"));
    }

    private Path writeProxyConfig(Plan plan) throws IOException {
        Map<String, Object> config = new HashMap<>(plan.secured ? SECURED : Map.of());
        config.put("rocketMQClusterName", "bench");
        config.put("namesrvAddr", "127.0.0.1:" + plan.nameServerPort);
        config.put("grpcServerPort", plan.grpcPort);
        config.put("remotingListenPort", Machine.freePort());
        config.put("localServeAddr", "127.0.0.1");
        config.put("enableTopicMessageTypeCheck", false);
        Path file = home.resolve("proxy.json");
        new ObjectMapper().writeValue(file.toFile(), config);
        return file;
    }

    private Path writeBrokerConfig(Plan plan) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "brokerClusterName=bench",
                "brokerName=broker-a",
                "brokerIP1=127.0.0.1",
                "flushDiskType=ASYNC_FLUSH",
                "namesrvAddr=127.0.0.1:" + plan.nameServerPort,
                "listenPort=" + plan.brokerPort,
                "haListenPort=" + Machine.freePort(),
                "storePathRootDir=" + home.resolve("store")));
        if (plan.secured) {
            AccessWorkloads.SECURED.forEach((key, value) -> lines.add(key + "=" + value));
        }
        return Files.write(home.resolve("broker.properties"), lines);
    }

    long pid() {
        return process.pid();
    }

    @Override
    public void close() throws IOException {
        Processes.kill(process);
        Machine.deleteTree(home);
    }
}
