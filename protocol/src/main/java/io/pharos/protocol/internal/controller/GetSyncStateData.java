package io.pharos.protocol.internal.controller;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * CONTROLLER_GET_SYNC_STATE_DATA (1006): the master and sync state set of broker groups. Unknown names are left out.
 * Responses: 0 with {@link #encode}; 2007 from a controller that is not the leader.
 *
 * @param allGroups asks for every group. Apache RocketMQ and older builds ignore it
 */
public record GetSyncStateData(List<String> brokerNames, boolean allGroups) implements DeclaredRequest {
    private static final String ALL_GROUPS = "pharosAllGroups";
    private static final String WHAT = "sync state data";
    public static final RequestSpec<GetSyncStateData> SPEC =
            new RequestSpec<>(1006, "CONTROLLER_GET_SYNC_STATE_DATA", GetSyncStateData::decode);

    public GetSyncStateData(List<String> brokerNames) {
        this(brokerNames, false);
    }

    private static GetSyncStateData decode(Command command) {
        boolean allGroups = Boolean.parseBoolean(command.ext().get(ALL_GROUPS));
        List<String> names = new ArrayList<>();
        return !command.body().hasRemaining()
                ? new GetSyncStateData(names, allGroups)
                : Json.read(WHAT, command.body(), json -> {
                    Json.list(WHAT, json, name -> names.add(String.valueOf(Json.text(name))));
                    return new GetSyncStateData(names, allGroups);
                });
    }

    @Override
    public ExtFields toExt() {
        return allGroups ? ExtFields.of(ALL_GROUPS, "true") : ExtFields.EMPTY;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(
                Json.write(json -> json.writeArray(brokerNames.toArray(String[]::new), 0, brokerNames.size())));
    }

    /** A replica in the response. {@code featureLevel} is the last one that it reported, or 0 if that is unknown. */
    public record Replica(long id, String address, boolean inSync, boolean alive, int featureLevel) {}

    /** A group in the response. {@code masterId} is 0 if it has no master, and {@code featureLevel} if unknown. */
    public record Group(
            String name, long masterId, long masterEpoch, long setEpoch, List<Replica> replicas, int featureLevel) {}

    public static byte[] encode(List<Group> groups) {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeObjectFieldStart("replicasInfoTable");
            for (Group group : groups) {
                json.writeObjectFieldStart(group.name);
                for (Replica replica : group.replicas) {
                    if (replica.id == group.masterId) {
                        json.writeNumberField("masterBrokerId", replica.id);
                        json.writeStringField("masterAddress", replica.address);
                    }
                }
                json.writeNumberField("masterEpoch", group.masterEpoch);
                json.writeNumberField("syncStateSetEpoch", group.setEpoch);
                json.writeNumberField(Build.GROUP_LEVEL_KEY, group.featureLevel);
                writeReplicas(json, "inSyncReplicas", group, true);
                writeReplicas(json, "notInSyncReplicas", group, false);
                json.writeEndObject();
            }
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    /** Reads a response body, also that of Apache RocketMQ's controller. */
    public static List<Group> decodeGroups(ByteBuffer body) {
        List<Group> groups = new ArrayList<>();
        return Json.read(WHAT, body, json -> {
            Json.object(WHAT, json, (field, table) -> {
                if (field.equals("replicasInfoTable")) {
                    Json.object(WHAT, table, (name, group) -> groups.add(readGroup(name, group)));
                } else {
                    table.skipChildren();
                }
            });
            return groups;
        });
    }

    private static Group readGroup(String name, JsonParser json) throws IOException {
        Map<String, Long> numbers = new HashMap<>();
        List<Replica> replicas = new ArrayList<>();
        Json.object(WHAT, json, (field, value) -> {
            switch (field) {
                case "masterBrokerId", "masterEpoch", "syncStateSetEpoch", Build.GROUP_LEVEL_KEY ->
                    numbers.put(field, Json.number(WHAT, value));
                case "inSyncReplicas", "notInSyncReplicas" ->
                    Json.list(WHAT, value, item -> replicas.add(readReplica(item, field.equals("inSyncReplicas"))));
                default -> value.skipChildren();
            }
        });
        return new Group(
                name,
                numbers.getOrDefault("masterBrokerId", 0L),
                numbers.getOrDefault("masterEpoch", 0L),
                numbers.getOrDefault("syncStateSetEpoch", 0L),
                replicas,
                numbers.getOrDefault(Build.GROUP_LEVEL_KEY, 0L).intValue());
    }

    private static Replica readReplica(JsonParser json, boolean inSync) throws IOException {
        Map<String, String> fields = new HashMap<>();
        Json.object(WHAT, json, (field, value) -> fields.put(field, Objects.requireNonNullElse(Json.text(value), "")));
        return new Replica(
                Json.parse(WHAT, fields.getOrDefault("brokerId", "")),
                fields.getOrDefault("brokerAddress", ""),
                inSync,
                Boolean.parseBoolean(fields.get("alive")),
                (int) Json.parse(WHAT, fields.getOrDefault(Build.LEVEL_KEY, "0")));
    }

    private static void writeReplicas(JsonGenerator json, String field, Group group, boolean inSync)
            throws IOException {
        json.writeArrayFieldStart(field);
        for (Replica replica : group.replicas) {
            if (replica.inSync == inSync) {
                json.writeStartObject();
                json.writeStringField("brokerName", group.name);
                json.writeNumberField("brokerId", replica.id);
                json.writeStringField("brokerAddress", replica.address);
                json.writeBooleanField("alive", replica.alive);
                json.writeNumberField(Build.LEVEL_KEY, replica.featureLevel);
                json.writeEndObject();
            }
        }
        json.writeEndArray();
    }
}
