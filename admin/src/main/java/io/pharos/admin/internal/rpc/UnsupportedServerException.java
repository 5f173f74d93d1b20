package io.pharos.admin.internal.rpc;

import io.pharos.protocol.internal.replication.Build;

/**
 * A server runs a Pharos release before 1.5. This ends the whole operation. An {@link AdminException} would count as the failure
 * of one server, and an election or a recovery would then treat that server as down.
 */
public final class UnsupportedServerException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnsupportedServerException(String server) {
        super(Build.refusalOf(server));
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
