package io.pharos.interop.peer;

import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Starts an Apache RocketMQ broker. */
final class ApacheBroker {
    /** The older release does not start without this file. */
    private static final String LOGGING = """
            <configuration>
              <appender name="FILE" class="ch.qos.logback.core.FileAppender">
                <file>${user.home}/logs/broker.log</file>
                <encoder><pattern>%d %p %t - %m%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="FILE"/></root>
            </configuration>
            """;

    private ApacheBroker() {}

    static Broker start(Path directory, BrokerSpec spec) {
        Release release = spec.kind() == Broker.Kind.STOCK ? Release.V5_5_0 : Release.V4_9_7;
        return start(directory, spec, release, release.options());
    }

    static Broker start(Path directory, BrokerSpec spec, Release release, List<String> releaseOptions) {
        int port = TestPorts.reserve();
        Map<String, String> keys = new LinkedHashMap<>();
        keys.put("brokerClusterName", "lab");
        keys.put("brokerName", spec.name());
        keys.put("brokerId", Long.toString(spec.id()));
        keys.put("brokerRole", spec.id() == 0 ? "ASYNC_MASTER" : "SLAVE");
        @Nullable NetworkNamespace namespace = spec.namespace();
        keys.put("brokerIP1", spec.host());
        keys.put("brokerIP2", spec.host());
        keys.put("listenPort", Integer.toString(port));
        keys.put("haListenPort", Integer.toString(port + 1));
        keys.put("namesrvAddr", spec.nameServers());
        keys.put("storePathRootDir", directory.resolve("store").toString());
        keys.put("storePathCommitLog", directory.resolve("store/commitlog").toString());
        keys.put("mappedFileSizeCommitLog", "16777216");
        keys.put("mappedFileSizeConsumeQueue", "60000");
        keys.put("maxHashSlotNum", "1000");
        keys.put("maxIndexNum", "4000");
        keys.put("diskMaxUsedSpaceRatio", "95");
        keys.put("autoCreateTopicEnable", "false");
        keys.put(BusyMachine.WRITE_TIMEOUT_KEY, BusyMachine.WRITE_TIMEOUT);
        keys.put("waitTimeMillsInSendQueue", BusyMachine.WRITE_TIMEOUT);
        keys.put("registerNameServerPeriod", "10000");
        // By default release 5.5.0 takes a quarter of a core for these two when it is idle, and a whole one as it
        // starts.
        keys.put("timerFlushIntervalMs", "600000");
        keys.put("transactionMetricFlushInterval", "200");
        keys.putAll(spec.options());
        String text = keys.entrySet().stream()
                .map(key -> key.getKey() + "=" + key.getValue() + "\n")
                .collect(Collectors.joining());
        Path file = directory.resolve("broker.conf");
        try {
            Files.createDirectories(directory);
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        List<String> prefix = namespace == null ? List.of() : namespace.prefix();
        return new Broker(launch(prefix, directory, release, releaseOptions, file.toString()), spec, port);
    }

    static ChildJvm.Launch launch(
            List<String> prefix, Path directory, Release release, List<String> releaseOptions, String file) {
        Lab.writeConf(directory, "logback_broker.xml", LOGGING);
        List<String> options = new ArrayList<>(releaseOptions);
        options.addAll(List.of("-Xms256m", "-Xmx512m", "-XX:MaxDirectMemorySize=512m"));
        return new ChildJvm.Launch(
                prefix,
                directory,
                release.classpath(),
                options,
                "org.apache.rocketmq.broker.BrokerStartup",
                List.of("-c", file));
    }
}
