package io.pharos.app;

import io.pharos.protocol.frame.RequestFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
            description = "With --enable-proxy, which serves gRPC: Apache RocketMQ's rmq-proxy.json.")
    private @Nullable Path file;

    /**
     * Reads the proxy's file. As in Apache RocketMQ, the default file is in its home directory.
     *
     * @param enabled whether {@code --enable-proxy} was given
     * @return null if there is no file, or it does not apply
     */
    @Nullable
    ProxyFile read(boolean enabled, Map<String, String> environment, List<String> warnings, CommandLine line) {
        Path source = file == null && enabled ? defaultFile(environment) : file;
        if (source == null) {
            return null;
        }
        ProxyFile proxy;
        try {
            proxy = new ProxyFile(source, homes(environment).findFirst().orElse(Path.of("")));
        } catch (IOException | RequestFailed unusable) {
            throw new CommandLine.ParameterException(
                    line,
                    "cannot read the proxy configuration " + source + ": " + unusable + "; name a JSON file with -pc");
        } catch (IllegalArgumentException invalid) {
            throw new CommandLine.ParameterException(
                    line, "proxy configuration " + source + ": " + invalid.getMessage());
        }
        if (enabled) {
            return proxy;
        }
        if (proxy.checksAccess()) {
            throw new CommandLine.ParameterException(
                    line, source + " turns on access control, but applies only with --enable-proxy; add that option");
        }
        warnings.add("--proxyConfigPath has no effect without --enable-proxy");
        return null;
    }

    /** The file that the proxy starts its broker with if there is no {@code -c}; null for none. */
    static @Nullable Path brokerFile(@Nullable ProxyFile proxy, Map<String, String> environment) {
        Path named = proxy == null ? null : proxy.brokerFile();
        return named == null ? inHome("broker.conf", environment) : named;
    }

    private static @Nullable Path defaultFile(Map<String, String> environment) {
        String property = ServerRun.properties().getOrDefault("com.rocketmq.proxy.configPath", "");
        return property.isBlank() ? inHome("rmq-proxy.json", environment) : Path.of(property);
    }

    private static @Nullable Path inHome(String name, Map<String, String> environment) {
        return homes(environment)
                .map(home -> home.resolve("conf").resolve(name))
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    private static Stream<Path> homes(Map<String, String> environment) {
        return Stream.of("RMQ_PROXY_HOME", "ROCKETMQ_HOME")
                .flatMap(variable -> Stream.ofNullable(environment.get(variable)))
                .map(Path::of);
    }
}
