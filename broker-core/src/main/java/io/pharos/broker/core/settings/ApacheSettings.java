package io.pharos.broker.core.settings;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.json.Json;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import io.pharos.server.text.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a configuration file needs, so that Apache RocketMQ does what Pharos does with these settings. Source: its 5.5.0 broker. */
public record ApacheSettings(Settings config) {
    private static final String AUTH = "org.apache.rocketmq.auth.";

    /** Each server has its own value of these. */
    private static final Set<ConfigKey<?>> LOCAL =
            Set.of(BrokerKeys.BROKER_CONFIG_PATH, ServerKeys.ROCKETMQ_HOME, ServerKeys.BLACK_LIST);

    /** The keys that Pharos can do without, and Apache RocketMQ cannot. One value may be a secret. Blocks on disk I/O. */
    SortedMap<String, String> required() throws IOException {
        SortedMap<String, String> keys = new TreeMap<>();
        // These are off by default there.
        Stream.of(BrokerKeys.ENABLE_PROPERTY_FILTER, BrokerKeys.RECALL_MESSAGE_ENABLE)
                .filter(config::get)
                .forEach(key -> keys.put(key.name(), "true"));
        keys.put("enableMixedMessageType", "true");
        // It creates users from the last two at its start, and exits if it has no place for them.
        if (config.get(ServerKeys.AUTHENTICATION)
                || SecretKeys.signsAsServer(config)
                || !config.get(AccessKeys.FIRST_USER).isEmpty()) {
            keys.put(
                    "authenticationMetadataProvider",
                    AUTH + "authentication.provider.LocalAuthenticationMetadataProvider");
            keys.put(
                    "authorizationMetadataProvider",
                    AUTH + "authorization.provider.LocalAuthorizationMetadataProvider");
        }
        String accessKey = config.get(ServerKeys.PEER_ACCESS_KEY);
        if (!accessKey.isEmpty() && !config.get(ServerKeys.CREDENTIALS_FILE).isEmpty()) {
            SecretKeys.secretIn(TextFiles.read(Path.of(config.get(ServerKeys.CREDENTIALS_FILE))), accessKey)
                    .ifPresent(secret -> keys.put(ServerKeys.SERVER_CREDENTIAL.name(), credential(accessKey, secret)));
        }
        return keys;
    }

    private static String credential(String accessKey, String secret) {
        return new String(
                Json.write(json -> {
                    json.writeStartObject();
                    json.writeStringField("accessKey", accessKey);
                    json.writeStringField("secretKey", secret);
                    json.writeEndObject();
                }),
                StandardCharsets.UTF_8);
    }

    /** The values in effect, without secrets. They may come from the command line, or from a line that only Pharos can read. */
    SortedMap<String, String> effective() {
        SortedMap<String, String> keys = new TreeMap<>();
        config.catalog().all().stream()
                .filter(key -> config.isSet(key) && !key.isSecret() && !LOCAL.contains(key))
                .filter(key -> !String.valueOf(config.get(key)).isEmpty())
                .forEach(key -> keys.put(key.name(), String.valueOf(config.get(key))));
        return keys;
    }

    /** The names of the protections in use that Apache RocketMQ does not read from this file. */
    public List<String> ignoredProtections() {
        return Stream.<ConfigKey<?>>of(
                        ServerKeys.CLIENT_ALLOW,
                        ServerKeys.BROKER_ALLOW,
                        ServerKeys.OPERATOR_ALLOW,
                        ServerKeys.CLIENT_SIGNED,
                        ServerKeys.BROKER_SIGNED,
                        ServerKeys.OPERATOR_SIGNED,
                        ServerKeys.CREDENTIALS_FILE,
                        ServerKeys.TLS_MODE,
                        ServerKeys.TLS_CERTIFICATE)
                .filter(key -> !config.get(key).equals(key.defaultValue()))
                .map(ConfigKey::name)
                .toList();
    }
}
