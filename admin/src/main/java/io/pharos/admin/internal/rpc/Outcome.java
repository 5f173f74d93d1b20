package io.pharos.admin.internal.rpc;

import io.pharos.admin.internal.json.NotInJson;
import io.pharos.protocol.frame.ResponseCode;

/**
 * The result of an operation on one server.
 *
 * @param target a broker name or a name server address
 * @param detail what was done, or the cause of the failure
 * @param code as in {@link AdminException#hasCode}
 */
public record Outcome(
        String target, boolean ok, String detail, @NotInJson int code) {
    public Outcome(String target, boolean ok, String detail) {
        this(target, ok, detail, AdminException.NO_CODE);
    }

    /** This failure, to be thrown. */
    public AdminException toException() {
        return new AdminException(AdminException.Kind.REJECTED, code, detail);
    }

    /** Whether this failure has a server's response code. */
    public boolean hasResponse() {
        return code != AdminException.NO_CODE;
    }

    /** Whether the server runs, and has denied the caller. */
    public boolean isDenial() {
        return code == ResponseCode.NO_PERMISSION;
    }
}
