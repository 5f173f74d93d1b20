package io.pharos.nameserver.internal;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.StoreId;

/** Refuses the registration of a broker that has the store of another running group. */
public final class CloneRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isCertain;

    CloneRefused(BrokerRoster.Clone clone, boolean isCertain) {
        super(clone.problem() + "; " + clone.remedy(), null, false, false);
        this.isCertain = isCertain;
    }

    public Reply reply() {
        return new Reply(
                ResponseCode.NO_PERMISSION,
                getMessage(),
                isCertain ? ExtFields.of(StoreId.CLONE, "true") : ExtFields.EMPTY,
                Command.NO_BODY);
    }
}
