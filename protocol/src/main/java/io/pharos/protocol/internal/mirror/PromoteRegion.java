package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;

/**
 * PROMOTE_REGION (31203): a controller elects a master in the next term, whatever the other region does. Repeating it
 * changes nothing. Responses: as to CONTROLLER_ELECT_MASTER.
 *
 * @param brokerId the standby to elect. A region that has a master keeps it instead
 * @param afterTerm a term that the other region has or may have, although no replica here knows it; -1 for none
 */
public record PromoteRegion(String brokerName, long brokerId, long afterTerm) implements DeclaredRequest {
    public static final RequestSpec<PromoteRegion> SPEC = new RequestSpec<>(31_203, "PROMOTE_REGION", command -> {
        FieldReader fields = new FieldReader("PROMOTE_REGION", command.ext());
        return new PromoteRegion(
                fields.text("brokerName"),
                fields.number("brokerId", 1, Long.MAX_VALUE),
                command.ext().get("afterTerm") == null
                        ? -1
                        : fields.number("afterTerm", -1, ActiveRegion.termOf(Long.MAX_VALUE) - 2));
    });

    public PromoteRegion(String brokerName, long brokerId) {
        this(brokerName, brokerId, -1);
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("brokerName", brokerName)
                .put("brokerId", brokerId)
                .put("afterTerm", afterTerm)
                .build();
    }
}
