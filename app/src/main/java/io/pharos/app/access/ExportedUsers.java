package io.pharos.app.access;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.base.internal.NearestName;
import io.pharos.broker.state.access.UserCheck;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file of {@code pharos acl export}, which somebody may have edited. A member that was skipped would silently widen a right, so
 * this is stricter than the decoder of requests. An error has the line, and never a secret.
 */
final class ExportedUsers {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();
    private static final List<String> USER = List.of(
            "username",
            "password",
            "userType",
            "userStatus",
            "policies",
            "source",
            "previousSecretUntil",
            "secretCheck",
            "sealedSecrets");
    private static final List<String> POLICY = List.of("policyType", "entries");
    private static final List<String> ENTRY = List.of("resource", "actions", "decision", "sourceIps");

    private final Path file;
    private final JsonParser json;

    @FunctionalInterface
    private interface Reader<T> {
        T read() throws IOException;
    }

    private record Value(String text, JsonLocation location) {}

    private ExportedUsers(Path file, JsonParser json) {
        this.file = file;
        this.json = json;
    }

    /** Whether a text is meant as such a file, and not as one of ACL 1.0. */
    static boolean matches(String text) {
        return text.lines()
                .map(String::strip)
                .dropWhile(line -> line.matches("((#|//|/\\*|```).*)?"))
                .limit(1)
                .anyMatch(line -> line.startsWith("["));
    }

    static List<UserDetails> parse(Path file, String text) throws IOException {
        try (JsonParser json = JSON.createParser(text)) {
            ExportedUsers reader = new ExportedUsers(file, json);
            try {
                return reader.users();
            } catch (JsonProcessingException syntax) {
                // The library's message quotes the file.
                throw reader.invalid(
                        json.currentLocation(),
                        "JSON syntax error; check the commas, quotes and brackets, and remove comments");
            }
        }
    }

    private List<UserDetails> users() throws IOException {
        json.nextToken();
        Set<String> names = new HashSet<>();
        List<UserDetails> users = list(() -> {
            JsonLocation start = json.currentTokenLocation();
            UserDetails user = user();
            if (!names.add(user.name())) {
                throw invalid(start, "user " + Quoted.bounded(user.name()) + " appears twice; remove one");
            }
            return user;
        });
        if (json.nextToken() != null) {
            throw invalid(json.currentTokenLocation(), "unexpected text after the closing ]");
        }
        return users;
    }

    private UserDetails user() throws IOException {
        JsonLocation start = json.currentTokenLocation();
        List<AclEntry> entries = new ArrayList<>();
        Map<String, Value> members = object(USER, Map.of("policies", () -> list(() -> entries.addAll(policy()))));
        UserDetails user = new UserDetails(
                new UserInfo(
                        required(members, "username", start).text,
                        optional(members, "password", text -> text),
                        optional(members, "userType", text -> isFirst(text, "Super", "Normal")),
                        optional(members, "userStatus", text -> isFirst(text, "enable", "disable"))),
                entries,
                UserDetails.STORED,
                requireNonNullElse(
                        optional(members, "previousSecretUntil", text -> Json.parse("previousSecretUntil", text)), 0L),
                optional(members, "secretCheck", text -> text),
                optional(members, "sealedSecrets", text -> text));
        Map<List<Object>, AclEntry> seen = new HashMap<>();
        for (AclEntry entry : entries) {
            if (!entry.equals(seen.computeIfAbsent(List.of(entry.policy(), entry.resource()), first -> entry))) {
                throw invalid(
                        start,
                        "user " + Quoted.bounded(user.name()) + " has two entries for " + entry.resource()
                                + "; keep one");
            }
        }
        return checked(start, () -> {
            UserCheck.require(user);
            return user;
        });
    }

    private List<AclEntry> policy() throws IOException {
        List<AclEntry> entries = new ArrayList<>();
        Map<String, Value> members = object(POLICY, Map.of("entries", () -> entries.addAll(list(this::entry))));
        AclEntry.Policy policy =
                requireNonNullElse(optional(members, "policyType", AclEntry.Policy::parse), AclEntry.Policy.CUSTOM);
        return entries.stream()
                .map(entry -> new AclEntry(policy, entry.resource(), entry.actions(), entry.sourceIps(), entry.allow()))
                .toList();
    }

    private AclEntry entry() throws IOException {
        JsonLocation start = json.currentTokenLocation();
        Set<AclAction> actions = new HashSet<>();
        List<String> addresses = new ArrayList<>();
        Map<String, Value> members = object(
                ENTRY,
                Map.of(
                        "actions", () -> actions.addAll(list(() -> convert(value(), AclAction::parse))),
                        "sourceIps", () -> addresses.addAll(list(() -> value().text))));
        AclResource resource = convert(required(members, "resource", start), AclResource::parse);
        boolean allows = convert(required(members, "decision", start), text -> isFirst(text, "Allow", "Deny"));
        return checked(start, () -> new AclEntry(AclEntry.Policy.CUSTOM, resource, actions, addresses, allows));
    }

    private static boolean isFirst(String word, String first, String second) {
        if (!word.strip().matches("(?i)" + first + "|" + second)) {
            throw new IllegalArgumentException(
                    "unknown value [" + Quoted.bounded(word) + "]; use " + first + " or " + second);
        }
        return word.strip().equalsIgnoreCase(first);
    }

    /** Passes the members that are lists to their readers, and returns the others. Null counts as absent. */
    private Map<String, Value> object(List<String> known, Map<String, Reader<?>> lists) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw invalid(
                    json.currentTokenLocation(), "an object in { } is expected, with members such as " + known.get(0));
        }
        Map<String, Value> members = new HashMap<>();
        Set<String> seen = new HashSet<>();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            if (!known.contains(name)) {
                throw invalid(
                        json.currentTokenLocation(),
                        "unknown member [" + Quoted.bounded(name) + "]; "
                                + NearestName.of(name, known)
                                        .map(meant -> "did you mean " + meant + "?")
                                        .orElse("use " + String.join(", ", known)));
            } else if (!seen.add(name)) {
                throw invalid(json.currentTokenLocation(), name + " appears twice; remove one");
            }
            Reader<?> list = lists.get(name);
            boolean isAbsent = json.nextToken() == JsonToken.VALUE_NULL;
            if (!isAbsent && list != null) {
                list.read();
            } else if (!isAbsent) {
                members.put(name, value());
            }
        }
        return members;
    }

    private <T> List<T> list(Reader<T> element) throws IOException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw invalid(json.currentTokenLocation(), "a list in [ ] is expected");
        }
        List<T> all = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            all.add(element.read());
        }
        return all;
    }

    private Value value() throws IOException {
        if (!json.currentToken().isScalarValue() || json.currentToken() == JsonToken.VALUE_NULL) {
            throw invalid(json.currentTokenLocation(), "a single value in quotes is expected");
        }
        JsonLocation location = json.currentTokenLocation();
        return new Value(json.getText(), location);
    }

    private Value required(Map<String, Value> members, String name, JsonLocation object) {
        Value value = members.get(name);
        if (value == null) {
            throw invalid(object, "the member " + name + " is missing");
        }
        return value;
    }

    private <T> @Nullable T optional(Map<String, Value> members, String name, Function<String, T> parser) {
        Value value = members.get(name);
        return value == null ? null : convert(value, parser);
    }

    private <T> T convert(Value value, Function<String, T> parser) {
        return checked(value.location, () -> parser.apply(value.text));
    }

    private <T> T checked(JsonLocation location, Supplier<T> result) {
        try {
            return result.get();
        } catch (RequestFailed refused) {
            throw invalid(location, refused.remark());
        } catch (IllegalArgumentException refused) {
            throw invalid(location, String.valueOf(refused.getMessage()));
        }
    }

    private AdminException invalid(JsonLocation location, String cause) {
        return AdminException.rejected("nothing was imported: " + file + ", line " + location.getLineNr() + ", column "
                + location.getColumnNr() + ": " + cause);
    }
}
