package io.pharos.nameserver.roster;

import io.pharos.nameserver.roster.RosterState.Reason;
import io.pharos.nameserver.roster.RosterState.Refusal;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.StoreId;

/** Refuses the registration of a broker whose store must not serve. The broker then refuses its clients too. */
public final class StoreClaimRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    StoreClaimRefused(Applicant applicant, Refusal refusal) {
        super(remark(applicant, refusal), null, false, false);
        reason = refusal.reason();
    }

    private static String remark(Applicant applicant, Refusal refusal) {
        String group = Quoted.bounded(refusal.group());
        BrokerRoster.Clone copy = new BrokerRoster.Clone(applicant.name(), applicant.address(), refusal.group());
        return switch (refusal.reason()) {
            case POSSIBLE_COPY, COPY -> copy.problem() + "; " + copy.remedy();

            case NEEDS_UNDRAIN ->
                "broker " + group + " has missed a deletion or a change of rights since it was drained or"
                        + " removed; bring it up to date with 'pharos undrain " + group + "'";
            case FORMER_STORE ->
                refusal.group().equals(applicant.name())
                        ? "broker group " + group
                                + " has continued with another store, and this one may have revoked rights;"
                                + " mount the present disk, or start this broker with an empty directory."
                                + " To return to this store, stop the group and run 'pharos broker remove " + group
                                + "'"
                        : "broker group " + group + " has continued without this store, which may have revoked rights;"
                                + " start this broker with an empty directory, or with that group's brokerName";
        };
    }

    public Reply reply() {
        ExtFields fields = ExtFields.builder()
                .put(StoreId.REFUSED, "true")
                .put(StoreId.AWAITS_UNDRAIN, reason == Reason.NEEDS_UNDRAIN ? "true" : null)
                .put(StoreId.CLONE, reason == Reason.COPY ? "true" : null)
                .build();
        return new Reply(ResponseCode.NO_PERMISSION, getMessage(), fields, Command.NO_BODY);
    }
}
