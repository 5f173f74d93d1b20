package io.pharos.protocol.internal.access;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A user with its entries, in the extension requests. The JSON has the members of {@link UserInfo} and the
 * {@code policies} of {@link Acl}. A response never has the password.
 *
 * @param source where the broker has the user from: {@link #STORED}, or a configuration key
 * @param previousSecretUntil when the secret before a rotation ends, in milliseconds since 1970; 0 if there is none
 * @param secretCheck {@code KEY:VALUE}. With the same key, equal values mean equal secrets. Only for a super user, and
 *     null if the broker has no key
 * @param sealedSecrets the secrets, encrypted for brokers that have the same key; null unless they were asked for
 */
public record UserDetails(
        UserInfo user,
        List<AclEntry> entries,
        String source,
        long previousSecretUntil,
        @Nullable String secretCheck,
        @Nullable String sealedSecrets) {
    /** The source of a user in the replicated state. */
    public static final String STORED = "stored";

    /** A user to create. */
    public UserDetails(UserInfo user, List<AclEntry> entries) {
        this(user, entries, STORED, 0, null, null);
    }

    public String name() {
        return user.name();
    }

    public static List<UserDetails> decodeAll(ByteBuffer body) {
        return Bodies.readAll("users", body, UserDetails::read);
    }

    static UserDetails read(JsonParser json) throws IOException {
        List<AclEntry> entries = new ArrayList<>();
        Map<String, String> members = Bodies.members(json, Acl.policiesInto(entries));
        return new UserDetails(
                UserInfo.of(members),
                entries,
                members.getOrDefault("source", STORED),
                Json.parse("previousSecretUntil", members.getOrDefault("previousSecretUntil", "0")),
                members.get("secretCheck"),
                members.get("sealedSecrets"));
    }

    public static byte[] encodeAll(Collection<UserDetails> users) {
        return Bodies.writeAll(users, user -> user::write);
    }

    void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        user.writeMembers(json);
        Acl.writePolicies(entries, json);
        json.writeStringField("source", source);
        json.writeNumberField("previousSecretUntil", previousSecretUntil);
        Bodies.writeIfPresent(json, "secretCheck", secretCheck);
        Bodies.writeIfPresent(json, "sealedSecrets", sealedSecrets);
        json.writeEndObject();
    }
}
