package io.pharos.protocol.internal.access;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A user's entries in the requests 3006 to 3010. Source: Apache RocketMQ's {@code AclInfo}. */
public record Acl(String user, List<AclEntry> entries) {
    private static final String SUBJECT = "User:";

    /** The subject of a user, {@code User:NAME}. */
    public static String subjectOf(String user) {
        return SUBJECT + user;
    }

    /**
     * The user that a subject names.
     *
     * @throws io.pharos.protocol.frame.RequestFailed 29 if it has another form
     */
    public static String userOf(String subject) {
        if (!subject.regionMatches(true, 0, SUBJECT, 0, SUBJECT.length()) || subject.length() == SUBJECT.length()) {
            throw Bodies.invalid("[" + Quoted.bounded(subject) + "] is not a subject; write it as User:NAME");
        }
        return subject.substring(SUBJECT.length());
    }

    /** The user is empty if the body names none. */
    public static Acl decode(ByteBuffer body) {
        return Bodies.read("an ACL", body, Acl::read);
    }

    public static List<Acl> decodeAll(ByteBuffer body) {
        return Bodies.readAll("ACLs", body, Acl::read);
    }

    private static Acl read(JsonParser json) throws IOException {
        List<AclEntry> entries = new ArrayList<>();
        String subject = Bodies.members(json, policiesInto(entries)).get("subject");
        return new Acl(subject == null ? "" : userOf(subject), entries);
    }

    static Json.Member policiesInto(List<AclEntry> entries) {
        return (name, value) -> {
            if (name.equals("policies")) {
                Bodies.list(value, Acl::readPolicy).forEach(entries::addAll);
            }
        };
    }

    private static List<AclEntry> readPolicy(JsonParser json) throws IOException {
        List<AclEntry> read = new ArrayList<>();
        Map<String, String> members = Bodies.members(json, (name, value) -> {
            if (name.equals("entries")) {
                read.addAll(Bodies.list(value, Acl::readEntry));
            }
        });
        AclEntry.Policy policy = AclEntry.Policy.parse(members.get("policyType"));
        return read.stream()
                .map(entry -> new AclEntry(policy, entry.resource(), entry.actions(), entry.sourceIps(), entry.allow()))
                .toList();
    }

    private static AclEntry readEntry(JsonParser json) throws IOException {
        Map<String, List<String>> lists = new HashMap<>();
        Map<String, String> members = Bodies.members(json, (name, value) -> {
            if (name.equals("actions") || name.equals("sourceIps")) {
                lists.put(name, Bodies.texts(value));
            }
        });
        if (members.containsKey("sourceIps")) {
            throw new IllegalArgumentException("sourceIps must be a list, such as [\"10.0.0.0/8\"]");
        }
        return new AclEntry(
                AclEntry.Policy.CUSTOM,
                AclResource.parse(members.getOrDefault("resource", "")),
                lists.getOrDefault("actions", List.of()).stream()
                        .map(AclAction::parse)
                        .collect(Collectors.toSet()),
                lists.getOrDefault("sourceIps", List.of()),
                Words.isFirst("decision", members.getOrDefault("decision", ""), "Allow", "Deny"));
    }

    public byte[] encode() {
        return Json.write(json -> write(json, false));
    }

    /** Encodes a list. Every entry has {@code sourceIps}, because Apache's dashboard 2.1.0 fails without the field. */
    public static byte[] encodeAll(Collection<Acl> acls) {
        return Bodies.writeAll(acls, acl -> json -> acl.write(json, true));
    }

    private void write(JsonGenerator json, boolean withEmptySourceIps) throws IOException {
        json.writeStartObject();
        writePolicies(entries, json, withEmptySourceIps);
        json.writeStringField("subject", subjectOf(user));
        json.writeEndObject();
    }

    static void writePolicies(List<AclEntry> entries, JsonGenerator json) throws IOException {
        writePolicies(entries, json, false);
    }

    private static void writePolicies(List<AclEntry> entries, JsonGenerator json, boolean withEmptySourceIps)
            throws IOException {
        json.writeArrayFieldStart("policies");
        Map<AclEntry.Policy, List<AclEntry>> policies =
                entries.stream().collect(Collectors.groupingBy(AclEntry::policy, TreeMap::new, Collectors.toList()));
        for (Map.Entry<AclEntry.Policy, List<AclEntry>> policy : policies.entrySet()) {
            json.writeStartObject();
            json.writeArrayFieldStart("entries");
            for (AclEntry entry : policy.getValue()) {
                json.writeStartObject();
                Bodies.writeTexts(json, "actions", entry.actions());
                json.writeStringField("decision", entry.decision());
                json.writeStringField("resource", entry.resource().toString());
                if (withEmptySourceIps || !entry.sourceIps().isEmpty()) {
                    Bodies.writeTexts(json, "sourceIps", entry.sourceIps());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeStringField("policyType", policy.getKey().toString());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
