package io.pharos.nameserver.internal;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.StoreId;

/** Refuses the registration of a broker whose store must not serve. The broker then refuses its clients too. */
public final class StoreClaimRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isCertainClone;

    /** The store is outdated or superseded. */
    StoreClaimRefused(String remark) {
        this(remark, false);
    }

    /** Another running group has the store. */
    StoreClaimRefused(BrokerRoster.Clone clone, boolean isCertain) {
        this(clone.problem() + "; " + clone.remedy(), isCertain);
    }

    private StoreClaimRefused(String remark, boolean isCertainClone) {
        super(remark, null, false, false);
        this.isCertainClone = isCertainClone;
    }

    public Reply reply() {
        ExtFields fields = ExtFields.builder()
                .put(StoreId.REFUSED, "true")
                .put(StoreId.CLONE, isCertainClone ? "true" : null)
                .build();
        return new Reply(ResponseCode.NO_PERMISSION, getMessage(), fields, Command.NO_BODY);
    }
}
