package io.pharos.protocol.internal.access;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A user in the requests 3001 to 3005. A null component is not set. Source: Apache RocketMQ's {@code UserInfo}. */
public record UserInfo(
        String name,
        @Nullable String password,
        @Nullable Boolean superUser,
        @Nullable Boolean enabled) {
    /** The name is empty if the body has none. */
    public static UserInfo decode(ByteBuffer body) {
        return Bodies.read("a user", body, json -> of(Bodies.members(json)));
    }

    public static List<UserInfo> decodeAll(ByteBuffer body) {
        return Bodies.readAll("users", body, json -> of(Bodies.members(json)));
    }

    static UserInfo of(Map<String, String> members) {
        String type = members.get("userType");
        String status = members.get("userStatus");
        return new UserInfo(
                members.getOrDefault("username", ""),
                members.get("password"),
                type == null ? null : (Boolean) Words.isFirst("user type", type, "Super", "Normal"),
                status == null ? null : (Boolean) Words.isFirst("user status", status, "enable", "disable"));
    }

    public byte[] encode() {
        return Json.write(this::write);
    }

    public static byte[] encodeAll(Collection<UserInfo> users) {
        return Bodies.writeAll(users, user -> user::write);
    }

    private void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        writeMembers(json);
        json.writeEndObject();
    }

    void writeMembers(JsonGenerator json) throws IOException {
        Bodies.writeIfPresent(json, "password", password);
        if (enabled != null) {
            json.writeStringField("userStatus", enabled ? "enable" : "disable");
        }
        if (superUser != null) {
            json.writeStringField("userType", superUser ? "Super" : "Normal");
        }
        json.writeStringField("username", name);
    }

    public boolean isSuper() {
        return Boolean.TRUE.equals(superUser);
    }

    public boolean isEnabled() {
        return !Boolean.FALSE.equals(enabled);
    }

    /** Never shows the password. */
    @Override
    public String toString() {
        return "User:" + name;
    }
}
