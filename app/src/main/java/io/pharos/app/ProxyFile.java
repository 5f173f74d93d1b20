package io.pharos.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.base.internal.NearestName;
import io.pharos.broker.config.AccessKeys;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.json.Json;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings in Apache RocketMQ's {@code rmq-proxy.json}, as settings of the broker. The proxy reads the keys of its
 * {@code ProxyConfig} and {@code AuthConfig} from that file.
 */
final class ProxyFile {
    private static final String WHAT = "proxy configuration";

    /** The switches that restrict access, with the broker's key for each. {@code enableACL} is that of releases up to 5.3.2. */
    private static final Map<String, ConfigKey<Boolean>> SWITCHES = Map.of(
            "authenticationEnabled", ServerKeys.AUTHENTICATION,
            "authorizationEnabled", AccessKeys.AUTHORIZATION,
            "enableACL", AccessKeys.PLAIN_ACL,
            "aclEnable", AccessKeys.PLAIN_ACL);

    private final Path path;
    private final Path home;

    /** The entries that have not been used. The proxy's JSON library ignores the case of keys. */
    private final Map<String, String> unused = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private final Map<String, String> overrides = new HashMap<>();
    private final Map<ConfigKey<?>, String> defaults = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final @Nullable Path brokerFile;
    private boolean checksAccess;

    /**
     * Reads the file.
     *
     * @param home the proxy's home directory
     * @throws IllegalArgumentException for a value that would restrict access, and cannot be applied
     */
    ProxyFile(Path path, Path home) throws IOException {
        this.path = path;
        this.home = home;
        Json.read(WHAT, UTF_8.encode(TextFiles.read(path)), json -> {
            Json.object(WHAT, json, this::addEntry);
            return unused;
        });
        take("grpcServerPort").ifPresent(port -> overrides.put("grpcServerPort", port));
        if (flag("useEndpointPortFromRequest", false)) {
            overrides.put("grpcRouteMode", "PROXY");
        }
        brokerFile = take("brokerConfigPath").map(Path::of).orElse(null);
        readAccess();
        readTls();
        if (!unused.isEmpty()) {
            warnings.add(
                    "keys " + unused.keySet() + " of " + path + " have no effect; gRPC uses the broker's own settings");
        }
    }

    private void addEntry(String key, JsonParser json) throws IOException {
        String value = json.currentToken().isScalarValue() ? Objects.requireNonNullElse(Json.text(json), "") : "{}";
        json.skipChildren();
        String before = unused.put(key, value);
        if (before != null && !before.equals(value)) {
            throw new IllegalArgumentException("key " + Quoted.bounded(key) + " has two values; remove one");
        }
    }

    private Optional<String> take(String key) {
        return Optional.ofNullable(unused.remove(key)).filter(value -> !value.isBlank());
    }

    private boolean flag(String key, boolean otherwise) {
        String value = take(key).orElse(Boolean.toString(otherwise));
        if (!value.matches("(?i)true|false|1|0")) {
            throw new IllegalArgumentException(key + " must be true or false");
        }
        return value.matches("(?i)true|1");
    }

    /** The file can turn a check on, but never off. */
    private void readAccess() {
        SWITCHES.forEach((name, key) -> {
            if (flag(name, false)) {
                overrides.put(key.name(), "true");
                checksAccess = true;
            }
        });
        for (ConfigKey<String> key : List.of(AccessKeys.FIRST_USER, ServerKeys.SERVER_CREDENTIAL)) {
            take(key.name()).ifPresent(value -> defaults.put(key, value));
        }
        for (String name : unused.keySet()) {
            NearestName.of(name, SWITCHES.keySet(), 2).ifPresent(meant -> {
                throw new IllegalArgumentException(
                        "unknown key " + Quoted.bounded(name) + "; write " + meant + ", or remove it");
            });
        }
        if (checksAccess) {
            for (String name : AccessKeys.classKeys()) {
                // The broker rejects plug-ins, and already has the users that the proxy's providers would request.
                take(name)
                        .filter(type ->
                                !type.matches("org\\.apache\\.rocketmq\\.proxy\\.auth\\.Proxy\\w+MetadataProvider"))
                        .ifPresent(type -> overrides.put(name, type));
            }
            warnings.add(path + " turns on access control, which applies to the remoting port too;"
                    + " tools and remoting clients must sign their requests");
        }
    }

    /** In test mode, which is its default, the proxy uses a self-signed certificate whatever the paths are. */
    private void readTls() {
        if (!flag("tlsTestModeEnable", true)) {
            Path directory = home.resolve("conf").resolve("tls");
            defaults.put(
                    ServerKeys.TLS_CERTIFICATE,
                    take("tlsCertPath").orElse(directory.resolve("rocketmq.crt").toString()));
            defaults.put(
                    ServerKeys.TLS_KEY,
                    take("tlsKeyPath").orElse(directory.resolve("rocketmq.key").toString()));
            defaults.put(ServerKeys.TLS_PASSWORD, take("tlsKeyPassword").orElse(""));
        }
    }

    boolean checksAccess() {
        return checksAccess;
    }

    /** The broker's own file; null if this file names none. */
    @Nullable
    Path brokerFile() {
        return brokerFile;
    }

    /**
     * The settings to apply on top of the broker's own.
     *
     * @param remarks receives what an operator should know
     */
    Map<String, String> settings(Settings broker, List<String> remarks) {
        Map<String, String> settings = new HashMap<>(overrides);
        remarks.addAll(warnings);
        boolean hasCertificate = !broker.get(ServerKeys.TLS_CERTIFICATE).isEmpty();
        defaults.forEach((key, value) -> {
            String own = String.valueOf(broker.get(key));
            if (key.name().startsWith("tls.") ? !hasCertificate : own.isEmpty()) {
                settings.put(key.name(), value);
            } else if (!own.equals(value)) {
                remarks.add("the broker's own " + key + " applies, and not the value in " + path);
            }
        });
        return settings;
    }
}
