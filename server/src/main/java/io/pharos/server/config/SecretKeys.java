package io.pharos.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import io.pharos.server.access.Credentials;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the configuration keys whose value is a name and a secret in JSON. */
public final class SecretKeys {
    private SecretKeys() {}

    /** The value of such a key. */
    public record Pair(String name, String secret) {
        public Credential credential() {
            return new Credential(name, secret);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /**
     * The secret of an access key in the text of a credentials file. A parsed credential does not show it.
     *
     * @throws IllegalArgumentException if the text is no credentials file
     */
    public static Optional<String> secretIn(String credentials, String accessKey) {
        byte[] bytes = credentials.getBytes(UTF_8);
        if (Credentials.parse(bytes).find(accessKey) == null) {
            return Optional.empty();
        }
        return Json.readStart("credentials", bytes, json -> {
            Map<String, String> members = new HashMap<>();
            while (json.nextToken() != JsonToken.END_OBJECT || !accessKey.equals(members.get("accessKey"))) {
                if (json.currentToken() == JsonToken.VALUE_STRING
                        && json.getParsingContext().inObject()) {
                    members.put(json.currentName(), json.getText());
                }
            }
            return Optional.ofNullable(members.get("secretKey"));
        });
    }

    /** Whether a name server, and its controller, require signatures on the broker plane. */
    public static boolean admitsOnlyServers(Settings config) {
        return config.get(ServerKeys.BROKER_SIGNED) || config.get(ServerKeys.AUTHENTICATION);
    }

    /** Whether the server signs its requests to other servers. */
    public static boolean signsAsServer(Settings config) {
        return !config.get(ServerKeys.PEER_ACCESS_KEY).isEmpty()
                || !config.get(ServerKeys.SERVER_CREDENTIAL).isEmpty();
    }

    /**
     * Returns null if the key has no value.
     *
     * @throws IllegalArgumentException with the expected form, and never with the value
     */
    public static @Nullable Pair read(Settings config, ConfigKey<String> key, String nameMember, String secretMember) {
        if (config.get(key).isEmpty()) {
            return null;
        }
        Map<String, String> members = new HashMap<>();
        try {
            Json.read(key.name(), UTF_8.encode(config.get(key)), json -> {
                Json.object(
                        key.name(), json, (name, value) -> members.put(name, Objects.toString(Json.text(value), "")));
                return members;
            });
        } catch (RequestFailed malformed) {
            members.clear();
        }
        Pair pair = new Pair(members.getOrDefault(nameMember, ""), members.getOrDefault(secretMember, ""));
        if (pair.name.isBlank() || pair.secret.isEmpty()) {
            throw new IllegalArgumentException(
                    "it must be {\"" + nameMember + "\":\"NAME\",\"" + secretMember + "\":\"SECRET\"}, on one line");
        }
        return pair;
    }
}
