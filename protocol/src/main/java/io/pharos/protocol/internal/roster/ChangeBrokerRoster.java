package io.pharos.protocol.internal.roster;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import org.jspecify.annotations.Nullable;

/**
 * CHANGE_BROKER_ROSTER (31007): sets the state of a broker group in the roster, or removes one of its replicas. Responses: 0
 * when the change is on disk, also for a group that this name server does not have.
 *
 * @param state null to keep it
 * @param removedReplica a broker id; null to keep all
 * @param missedChange records that the group has missed a change, which makes a retired one outdated
 */
public record ChangeBrokerRoster(
        String brokerName,
        RosterEntry.@Nullable State state,
        @Nullable Long removedReplica,
        boolean missedChange) implements Request {
    public static final RequestSpec<ChangeBrokerRoster> SPEC =
            new RequestSpec<>(31_007, "CHANGE_BROKER_ROSTER", ChangeBrokerRoster::decode);

    public ChangeBrokerRoster(String brokerName, RosterEntry.@Nullable State state, @Nullable Long removedReplica) {
        this(brokerName, state, removedReplica, false);
    }

    private static ChangeBrokerRoster decode(Command command) {
        FieldReader fields = new FieldReader("CHANGE_BROKER_ROSTER", command.ext());
        String state = fields.optionalText("state");
        return new ChangeBrokerRoster(
                fields.text("brokerName"),
                state == null ? null : parse(state),
                fields.optionalNumber("removedReplica", 0, Long.MAX_VALUE),
                fields.flag("missedChange"));
    }

    private static RosterEntry.State parse(String state) {
        try {
            return RosterEntry.State.valueOf(state);
        } catch (IllegalArgumentException unknown) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "state is [" + Quoted.bounded(state) + "]; it must be MEMBER, RETIRED or OUTDATED");
        }
    }

    @Override
    public RequestSpec<ChangeBrokerRoster> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("brokerName", brokerName)
                .put("state", state == null ? null : state.name())
                .put("removedReplica", removedReplica == null ? null : removedReplica.toString())
                .put("missedChange", missedChange ? "true" : null)
                .build();
    }
}
