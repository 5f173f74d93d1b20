package io.pharos.app;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The configuration of the proxy that Apache RocketMQ's {@code mqbroker --enable-proxy} runs inside the broker. */
final class ProxyOptions {
    @Option(
            names = {"-pc", "--proxyConfigPath"},
            paramLabel = "FILE",
            description = "With --enable-proxy, which serves gRPC: Apache RocketMQ's rmq-proxy.json, for its port.")
    private @Nullable Path file;

    /**
     * The broker settings in the proxy's file. As in Apache RocketMQ, the default file is in its home directory.
     *
     * @param enabled whether {@code --enable-proxy} was given
     * @param warnings receives a line about keys that have no effect
     */
    Map<String, String> settings(
            boolean enabled, Map<String, String> environment, List<String> warnings, CommandLine line) {
        if (!enabled) {
            if (file != null) {
                warnings.add("--proxyConfigPath has no effect without --enable-proxy");
            }
            return Map.of();
        }
        Path source = file != null
                ? file
                : Stream.of("RMQ_PROXY_HOME", "ROCKETMQ_HOME")
                        .flatMap(variable -> Stream.ofNullable(environment.get(variable)))
                        .map(home -> Path.of(home, "conf", "rmq-proxy.json"))
                        .filter(Files::exists)
                        .findFirst()
                        .orElse(null);
        try {
            return source == null ? Map.of() : read(source, warnings);
        } catch (IOException | RequestFailed unusable) {
            throw new CommandLine.ParameterException(
                    line,
                    "cannot read the proxy configuration " + source + ": " + unusable + "; name a JSON file with -pc");
        }
    }

    private static Map<String, String> read(Path source, List<String> warnings) throws IOException {
        String what = "proxy configuration";
        Map<String, String> settings = new HashMap<>();
        List<String> ignored = new ArrayList<>();
        Json.read(what, ByteBuffer.wrap(Files.readAllBytes(source)), json -> {
            Json.object(what, json, (key, value) -> {
                switch (key) {
                    case "grpcServerPort" -> settings.put(key, String.valueOf(Json.text(value)));
                    case "useEndpointPortFromRequest" -> {
                        if (Json.flag(value)) {
                            settings.put("grpcRouteMode", "PROXY");
                        }
                    }
                    default -> {
                        value.skipChildren();
                        ignored.add(key);
                    }
                }
            });
            return settings;
        });
        if (!ignored.isEmpty()) {
            warnings.add("keys " + ignored + " of " + source + " have no effect; gRPC uses the broker's own settings");
        }
        return settings;
    }
}
