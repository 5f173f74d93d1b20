package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/** CONTROLLER_GET_METADATA_INFO (1005): the controller's leader and voters. Any controller responds. */
public record GetControllerMetadata() implements HeaderRequest {
    public static final RequestSpec<GetControllerMetadata> SPEC =
            HeaderMapper.spec(1005, "CONTROLLER_GET_METADATA_INFO", GetControllerMetadata.class);

    /**
     * The response's fields.
     *
     * @param leaderId null, like the address, while there is no leader
     * @param peers {@code id:host:port;} for each voter
     */
    public record Answer(
            @Field(mayBeBlank = true) String group,
            @Field("controllerLeaderId") @Nullable String leaderId,
            @Field("controllerLeaderAddress") @Nullable String leaderAddress,
            boolean isLeader,
            @Field(mayBeBlank = true) String peers)
            implements HeaderFields {
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("CONTROLLER_GET_METADATA_INFO response", ext, Answer.class);
        }
    }
}
