package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import org.jspecify.annotations.Nullable;

/**
 * CHANGE_CONTROLLER (31150): adds a controller to the {@link ControllerList}, or removes one. Repeating it changes nothing.
 * Responses: 0; 2007 from a controller that is not the leader; 29 with the reason.
 *
 * <p>A leader that is to be removed hands its role over, and then responds with 2007.
 *
 * @param address null to remove the controller
 */
public record ChangeController(String id, @Nullable String address) implements DeclaredRequest {
    public static final RequestSpec<ChangeController> SPEC = new RequestSpec<>(31_150, "CHANGE_CONTROLLER", command -> {
        FieldReader fields = new FieldReader("CHANGE_CONTROLLER", command.ext());
        return new ChangeController(fields.text("id"), fields.flag("remove") ? null : fields.text("address"));
    });

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("id", id)
                .put("address", address)
                .put("remove", address == null)
                .build();
    }
}
