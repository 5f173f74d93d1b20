package io.pharos.server.access;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The credentials that may sign requests, with their permissions. Deeply immutable. */
public final class Credentials {
    /** No credentials. */
    public static final Credentials NONE = new Credentials(Map.of());

    private static final int MAX_ACCESS_KEY = 128;
    private static final String WHAT = "credentials file";
    private static final String NO_JSON =
            "it is not JSON of the form {\"credentials\": [{\"accessKey\": ..., \"secretKey\": ...}]}";

    /** Marks errors whose remark this class wrote, as opposed to the parser. */
    private static final int OWN_ERROR = -1;

    private final Map<String, Entry> entries;

    private Credentials(Map<String, Entry> entries) {
        this.entries = Map.copyOf(entries);
    }

    /**
     * One credential.
     *
     * @param planes whose requests it may sign
     * @param brokers broker names that no other credential may register
     * @param other a second secret that is accepted, and never used to sign, during a rotation; null for none
     */
    public record Entry(
            Credential credential,
            Set<Plane> planes,
            Set<String> brokers,
            @Nullable Credential other) {
        /** A credential with one secret. */
        public Entry(Credential credential, Set<Plane> planes, Set<String> brokers) {
            this(credential, planes, brokers, null);
        }

        public Entry {
            planes = Set.copyOf(planes);
            brokers = Set.copyOf(brokers);
        }
    }

    /**
     * Reads the text of a credentials file: {@code {"credentials": [{"accessKey": "...", "secretKey": "...", "planes":
     * ["operator"], "brokers": ["broker-a"]}]}}; without {@code planes} a credential is valid on all planes.
     *
     * @throws IllegalArgumentException that describes the error without revealing a secret
     */
    public static Credentials parse(byte[] text) {
        try {
            return Json.readStart(WHAT, text, Credentials::readWithLineNumbers);
        } catch (RequestFailed unreadable) {
            if (unreadable.code() == OWN_ERROR) {
                throw new IllegalArgumentException(unreadable.remark());
            }
            long line = 1
                    + new String(text, StandardCharsets.UTF_8)
                            .lines()
                            .takeWhile(String::isBlank)
                            .count();
            throw new IllegalArgumentException("line " + line + ": the file must start with {; " + NO_JSON);
        }
    }

    private static Credentials readWithLineNumbers(JsonParser json) throws IOException {
        String problem;
        try {
            return read(json);
        } catch (JsonProcessingException syntax) {
            problem = describe(syntax) + "; " + NO_JSON;
        } catch (RequestFailed invalid) {
            problem = invalid.code() == OWN_ERROR ? invalid.remark() : "an object in { } is expected; " + NO_JSON;
        }
        throw new RequestFailed(OWN_ERROR, "line " + json.currentLocation().getLineNr() + ": " + problem);
    }

    /** The parser's own message is never shown, because it quotes the input, which may be a secret. */
    private static String describe(JsonProcessingException syntax) {
        String message = String.valueOf(syntax.getOriginalMessage());
        if (message.contains("end-of-input")) {
            return "the file ends before a closing quote or bracket";
        }
        if (message.startsWith("Unexpected character ('}'") || message.startsWith("Unexpected character (']'")) {
            return "trailing comma or missing value before the closing bracket";
        }
        if (message.startsWith("Unexpected character ('/'") || message.startsWith("Unexpected character ('#'")) {
            return "comments are not allowed";
        }
        return message.contains("expecting comma")
                ? "missing comma"
                : "syntax error, check quotes, colons and brackets";
    }

    private static Credentials read(JsonParser json) throws IOException {
        Map<String, Entry> entries = new LinkedHashMap<>();
        Json.object(WHAT, json, (name, value) -> {
            if (!name.equals("credentials") || value.currentToken() != JsonToken.START_ARRAY) {
                throw new RequestFailed(OWN_ERROR, "its one member must be the array credentials");
            }
            while (value.nextToken() != JsonToken.END_ARRAY) {
                add(entry(value, entries.size() + 1), entries);
            }
        });
        if (json.nextToken() != null) {
            throw new RequestFailed(OWN_ERROR, "unexpected text after the closing }");
        }
        return new Credentials(entries);
    }

    private static void add(Entry entry, Map<String, Entry> entries) {
        String accessKey = entry.credential().accessKey();
        if (entries.put(accessKey, entry) != null) {
            throw new RequestFailed(OWN_ERROR, "accessKey[" + Quoted.bounded(accessKey) + "] is listed twice");
        }
    }

    private static Entry entry(JsonParser json, int number) throws IOException {
        Reader reader = new Reader("credential " + number);
        Json.object(WHAT, json, reader::member);
        return reader.entry();
    }

    /** Returns these credentials plus one for all planes, unless its access key is already present. */
    public Credentials plus(Credential credential) {
        Map<String, Entry> all = new LinkedHashMap<>(entries);
        all.putIfAbsent(credential.accessKey(), new Entry(credential, EnumSet.allOf(Plane.class), Set.of()));
        return new Credentials(all);
    }

    /** The credential with an access key; null if it is unknown. */
    public @Nullable Entry find(String accessKey) {
        return entries.get(accessKey);
    }

    /** The access keys that own a broker name; usually empty. */
    public Set<String> ownersOf(String brokerName) {
        Set<String> owners = new HashSet<>();
        for (Entry entry : entries.values()) {
            if (entry.brokers().contains(brokerName)) {
                owners.add(entry.credential().accessKey());
            }
        }
        return owners;
    }

    /** All credentials, in no particular order. */
    public Collection<Entry> all() {
        return entries.values();
    }

    @Override
    public String toString() {
        return "credentials" + entries.keySet();
    }

    /** Collects the fields of one credential during parsing. */
    private static final class Reader {
        private final String where;
        private String accessKey = "";
        private String secretKey = "";
        private String otherSecretKey = "";
        private Set<Plane> planes = EnumSet.allOf(Plane.class);
        private Set<String> brokers = Set.of();

        Reader(String where) {
            this.where = where;
        }

        void member(String name, JsonParser value) throws IOException {
            switch (name) {
                case "accessKey" -> accessKey = text(name, value);
                case "secretKey" -> secretKey = text(name, value);
                case "otherSecretKey" -> otherSecretKey = text(name, value);
                case "planes" -> {
                    planes = EnumSet.noneOf(Plane.class);
                    for (String plane : texts(name, value)) {
                        planes.add(plane(plane));
                    }
                }
                case "brokers" -> brokers = Set.copyOf(texts(name, value));
                default ->
                    throw problem("has the unknown member [" + Quoted.bounded(name)
                            + "]; known are accessKey, secretKey, planes, brokers, otherSecretKey");
            }
        }

        Entry entry() {
            if (accessKey.isBlank()) {
                throw problem("has no accessKey");
            }
            if (accessKey.length() > MAX_ACCESS_KEY || accessKey.chars().anyMatch(Character::isISOControl)) {
                throw problem(
                        "has an accessKey of more than " + MAX_ACCESS_KEY + " characters, or with control characters");
            }
            if (secretKey.isEmpty()) {
                throw problem("has no secretKey");
            }
            return new Entry(
                    new Credential(accessKey, secretKey),
                    planes,
                    brokers,
                    otherSecretKey.isEmpty() ? null : new Credential(accessKey, otherSecretKey));
        }

        private Plane plane(String word) {
            for (Plane plane : Plane.values()) {
                if (plane.name().toLowerCase(Locale.ROOT).equals(word)) {
                    return plane;
                }
            }
            throw problem(
                    "names the unknown plane [" + Quoted.bounded(word) + "]; there are client, broker and operator");
        }

        private String text(String name, JsonParser value) throws IOException {
            if (value.currentToken() != JsonToken.VALUE_STRING) {
                throw problem("has a member " + name + " that is not a string");
            }
            return value.getText();
        }

        private List<String> texts(String name, JsonParser value) throws IOException {
            if (value.currentToken() != JsonToken.START_ARRAY) {
                throw problem("has a member " + name + " that is not an array of strings");
            }
            List<String> texts = new ArrayList<>();
            while (value.nextToken() != JsonToken.END_ARRAY) {
                texts.add(text(name, value));
            }
            return texts;
        }

        private RequestFailed problem(String what) {
            return new RequestFailed(OWN_ERROR, where + " " + what);
        }
    }
}
