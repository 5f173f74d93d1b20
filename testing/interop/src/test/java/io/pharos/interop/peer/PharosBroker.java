package io.pharos.interop.peer;

import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Starts a Pharos broker from a configuration file with Apache RocketMQ's keys. */
final class PharosBroker {
    private PharosBroker() {}

    static Broker start(Path directory, BrokerSpec spec, String classpath) {
        int port = TestPorts.reserve();
        Map<String, String> keys = new LinkedHashMap<>();
        keys.put("brokerClusterName", "lab");
        keys.put("brokerName", spec.name());
        keys.put("brokerIP1", spec.host());
        keys.put("listenPort", Integer.toString(port));
        keys.put("namesrvAddr", spec.nameServers());
        keys.put("storePathRootDir", directory.resolve("store").toString());
        keys.put("mappedFileSizeCommitLog", "16777216");
        keys.put("mappedFileSizeConsumeQueue", "60000");
        keys.put("autoCreateTopicEnable", "false");
        keys.put("registerNameServerPeriod", "10000");
        keys.put("metricsPort", "0");
        keys.put(BusyMachine.WRITE_TIMEOUT_KEY, BusyMachine.WRITE_TIMEOUT);
        keys.putAll(spec.options());
        Path file = directory.resolve("broker.conf");
        try {
            Files.createDirectories(directory);
            Files.write(
                    file,
                    keys.entrySet().stream()
                            .map(key -> key.getKey() + "=" + key.getValue())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        @Nullable NetworkNamespace namespace = spec.namespace();
        return new Broker(
                launch(namespace == null ? List.of() : namespace.prefix(), directory, classpath, file.toString()),
                spec,
                port);
    }

    static ChildJvm.Launch launch(List<String> prefix, Path directory, String classpath, String file) {
        List<String> options = Lab.withClassData(List.of("-Xms256m", "-Xmx512m", "-XX:MaxDirectMemorySize=512m"));
        return new ChildJvm.Launch(
                prefix, directory, classpath, options, "io.pharos.app.Main", List.of("broker", "-c", file));
    }
}
