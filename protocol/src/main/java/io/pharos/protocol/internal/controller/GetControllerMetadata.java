package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/** CONTROLLER_GET_METADATA_INFO (1005): the controller's leader and voters. Any controller responds. */
public record GetControllerMetadata() implements Request {
    public static final RequestSpec<GetControllerMetadata> SPEC =
            new RequestSpec<>(1005, "CONTROLLER_GET_METADATA_INFO", command -> new GetControllerMetadata());

    @Override
    public RequestSpec<GetControllerMetadata> spec() {
        return SPEC;
    }

    /**
     * The response's fields.
     *
     * @param leaderId null, like the address, while there is no leader
     * @param peers {@code id:host:port;} for each voter
     */
    public record Answer(
            String group,
            @Nullable String leaderId,
            @Nullable String leaderAddress,
            boolean isLeader,
            String peers) {
        public static Answer from(ExtFields ext) {
            FieldReader fields = new FieldReader("CONTROLLER_GET_METADATA_INFO response", ext);
            return new Answer(
                    fields.presentText("group"),
                    fields.optionalText("controllerLeaderId"),
                    fields.optionalText("controllerLeaderAddress"),
                    fields.flag("isLeader"),
                    fields.presentText("peers"));
        }

        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("group", group)
                    .put("controllerLeaderId", leaderId)
                    .put("controllerLeaderAddress", leaderAddress)
                    .put("isLeader", isLeader)
                    .put("peers", peers)
                    .build();
        }
    }
}
