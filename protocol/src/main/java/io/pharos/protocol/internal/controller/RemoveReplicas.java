package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.json.Json;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * CLEAN_BROKER_DATA (1011): makes the controller forget dead replicas outside the sync state set, or a whole dead
 * group. Responses: 0; 2007 from a controller that is not the leader; 2009 with the reason.
 *
 * @param ids empty for the whole group
 */
public record RemoveReplicas(String brokerName, List<Long> ids) implements DeclaredRequest {
    /** Response code CONTROLLER_INVALID_CLEAN_BROKER_METADATA: the controller refused to remove a replica. */
    public static final int REFUSED = 2009;

    public static final RequestSpec<RemoveReplicas> SPEC =
            new RequestSpec<>(1011, "CLEAN_BROKER_DATA", RemoveReplicas::decode);

    private static RemoveReplicas decode(Command command) {
        FieldReader fields = new FieldReader("CLEAN_BROKER_DATA", command.ext());
        String ids = Objects.requireNonNullElse(fields.optionalText("brokerControllerIdsToClean"), "");
        return new RemoveReplicas(
                fields.text("brokerName"),
                Stream.of(ids.split(";", -1))
                        .filter(id -> !id.isBlank())
                        .map(id -> Json.parse("brokerControllerIdsToClean", id.trim()))
                        .toList());
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("brokerName", brokerName)
                .put(
                        "brokerControllerIdsToClean",
                        ids.stream().map(String::valueOf).collect(Collectors.joining(";")))
                .build();
    }
}
