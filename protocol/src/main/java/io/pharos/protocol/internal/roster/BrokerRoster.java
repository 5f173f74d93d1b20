package io.pharos.protocol.internal.roster;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The broker groups that one name server has recorded, as it sends and stores them.
 *
 * @param duplicates the brokers that claim the same name and id now; not stored
 * @param clones the brokers that were refused lately for the store of another group; not stored
 */
public record BrokerRoster(List<RosterEntry> groups, List<Duplicate> duplicates, List<Clone> clones) {
    /** The field of a response to a peer's poll that has the roster. */
    public static final String PEER_FIELD = "pharosRoster";

    /** The field of a registration with the groups that its broker has seen in the roster, and that the name servers have lost since. */
    public static final String FORGOTTEN_FIELD = "pharosForgottenGroups";

    private static final String WHAT = "broker roster";

    /** Two running brokers that displace each other in the routes. */
    public record Duplicate(String name, long id, String address, String otherAddress) {}

    /** A broker whose store is a copy of the group {@code original}. */
    public record Clone(String name, String address, String original) {
        public String problem() {
            return "the broker at " + Quoted.bounded(address) + " has a copy of the store of "
                    + Quoted.bounded(original) + ", so it would deliver those messages again";
        }

        public String remedy() {
            String takeOver = ", delete the file " + StoreId.COPY_FILE + " in this store, and restart this broker";
            return name.equals(original)
                    ? "stop the one that is the copy, and keep both directories; if this store is the right one, stop the other broker"
                            + takeOver
                            + "; if it has only got other name servers, delete its file last-cluster instead, and restart it"
                    : "if it has the wrong disk, mount its own; otherwise start it with an empty directory and run 'pharos broker add "
                            + Quoted.bounded(name) + "'; to rename a group, stop all its brokers first" + takeOver;
        }
    }

    public BrokerRoster(List<RosterEntry> groups, List<Duplicate> duplicates) {
        this(groups, duplicates, List.of());
    }

    /** The field of the response with the groups that are known only from saved routes, one on each line. */
    public static final String UNCONFIRMED_FIELD = "pharosUnconfirmed";

    public byte[] encode() {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("groups");
            for (RosterEntry group : groups) {
                write(json, group);
            }
            json.writeEndArray();
            json.writeArrayFieldStart("duplicates");
            for (Duplicate duplicate : duplicates) {
                json.writeStartObject();
                json.writeStringField("name", duplicate.name);
                json.writeNumberField("id", duplicate.id);
                json.writeStringField("address", duplicate.address);
                json.writeStringField("otherAddress", duplicate.otherAddress);
                json.writeEndObject();
            }
            json.writeEndArray();
            if (!clones.isEmpty()) {
                writeClones(json);
            }
            json.writeEndObject();
        });
    }

    private void writeClones(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("clones");
        for (Clone clone : clones) {
            json.writeStartObject();
            json.writeStringField("name", clone.name);
            json.writeStringField("address", clone.address);
            json.writeStringField("original", clone.original);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, RosterEntry group) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", group.name());
        json.writeStringField("cluster", group.cluster());
        json.writeStringField("state", group.state().name());
        json.writeNumberField("stamp", group.stamp());
        write(json, "replicas", group.replicas());
        if (!group.stores().isEmpty()) {
            write(json, "stores", group.stores());
        }
        RosterEntry.LostStore lost = group.lostStore();
        if (lost != null) {
            json.writeStringField("lostStore", lost.id());
            json.writeStringField("lostStoreAddress", lost.address());
        }
        if (group.admissionStamp() != 0) {
            json.writeNumberField("admissionStamp", group.admissionStamp());
        }
        if (group.missedChange()) {
            json.writeBooleanField("missedChange", true);
        }
        RosterEntry.MasterStore master = group.master();
        if (master != null) {
            json.writeStringField("masterStore", master.id());
            json.writeStringField("masterAddress", master.address());
            json.writeNumberField("logOrigin", master.origin());
            json.writeBooleanField("storeGivenUp", master.isGivenUp());
            json.writeStringField("storeChange", master.change());
            json.writeNumberField("storeChangeMillis", master.changedMillis());
            if (!master.superseded().isEmpty()) {
                json.writeStringField("supersededStores", String.join(" ", master.superseded()));
            }
            StoreRuns.Run run = master.run();
            if (run != null) {
                json.writeStringField("storeRun", run.text());
                json.writeNumberField("storeRunMillis", master.runMillis());
            }
        }
        if (group.formerName() != null) {
            json.writeStringField("formerName", group.formerName());
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, String field, Map<Long, String> byId) throws IOException {
        json.writeObjectFieldStart(field);
        for (Map.Entry<Long, String> replica : byId.entrySet()) {
            json.writeStringField(replica.getKey().toString(), replica.getValue());
        }
        json.writeEndObject();
    }

    /** Ignores unknown fields. */
    public static BrokerRoster decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            List<RosterEntry> groups = new ArrayList<>();
            List<Duplicate> duplicates = new ArrayList<>();
            List<Clone> clones = new ArrayList<>();
            Json.object(WHAT, json, (name, value) -> {
                switch (name) {
                    case "groups" ->
                        Json.list(
                                WHAT,
                                value,
                                element -> groups.add(Fields.read(element).group()));
                    case "duplicates" ->
                        Json.list(
                                WHAT,
                                value,
                                element -> duplicates.add(Fields.read(element).duplicate()));
                    case "clones" ->
                        Json.list(
                                WHAT,
                                value,
                                element -> clones.add(Fields.read(element).refusedClone()));
                    default -> value.skipChildren();
                }
            });
            return new BrokerRoster(groups, duplicates, clones);
        });
    }

    private record Fields(
            Map<String, String> scalars, SortedMap<Long, String> replicas, SortedMap<Long, String> stores) {
        static Fields read(JsonParser json) throws IOException {
            Fields fields = new Fields(new HashMap<>(), new TreeMap<>(), new TreeMap<>());
            Json.object(WHAT, json, (name, value) -> {
                if (name.equals("replicas") || name.equals("stores")) {
                    Map<Long, String> byId = name.equals("stores") ? fields.stores : fields.replicas;
                    Json.object(
                            WHAT, value, (id, text) -> byId.put(Json.parse(WHAT, id), String.valueOf(Json.text(text))));
                } else if (value.currentToken().isScalarValue()) {
                    fields.scalars.put(name, value.getText());
                } else {
                    value.skipChildren();
                }
            });
            return fields;
        }

        private String text(String name) {
            String value = scalars.get(name);
            if (value == null) {
                throw Json.refused(WHAT, "an entry lacks " + name);
            }
            return value;
        }

        /** The state of a later build counts as a membership, which is the safe reading. */
        RosterEntry group() {
            RosterEntry.State state = Arrays.stream(RosterEntry.State.values())
                    .filter(known -> known.name().equals(text("state")))
                    .findFirst()
                    .orElse(RosterEntry.State.MEMBER);
            return new RosterEntry(
                    text("name"),
                    text("cluster"),
                    state,
                    Json.parse(WHAT, text("stamp")),
                    replicas,
                    stores,
                    scalars.containsKey("lostStore")
                            ? new RosterEntry.LostStore(text("lostStore"), text("lostStoreAddress"))
                            : null,
                    Json.parse(WHAT, scalars.getOrDefault("admissionStamp", "0")),
                    "true".equals(scalars.get("missedChange")),
                    scalars.containsKey("masterStore") ? master() : null,
                    scalars.get("formerName"));
        }

        private RosterEntry.MasterStore master() {
            return new RosterEntry.MasterStore(
                    text("masterStore"),
                    text("masterAddress"),
                    Json.parse(WHAT, text("logOrigin")),
                    text("storeGivenUp").equals("true"),
                    text("storeChange"),
                    Json.parse(WHAT, text("storeChangeMillis")),
                    scalars.containsKey("supersededStores")
                            ? List.of(text("supersededStores").split(" ", -1))
                            : List.of(),
                    StoreRuns.Run.parse(scalars.get("storeRun")),
                    Json.parse(WHAT, scalars.getOrDefault("storeRunMillis", "0")));
        }

        Clone refusedClone() {
            return new Clone(text("name"), text("address"), text("original"));
        }

        Duplicate duplicate() {
            return new Duplicate(text("name"), Json.parse(WHAT, text("id")), text("address"), text("otherAddress"));
        }
    }
}
