package io.pharos.protocol.internal.catalog.kind;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import java.util.Optional;

/** The kinds of change that can take access away from a user. The names are stored in the name servers' notes. */
public enum UserChange {
    DELETION("user delete"),
    SECRET("user rotate"),
    STATUS("user update"),
    RIGHTS("acl");

    private final String command;

    UserChange(String command) {
        this.command = command;
    }

    /** The command that makes such a change, in quotes. */
    public String command() {
        return "'pharos " + command + "'";
    }

    /** Empty if the request changes no existing user. */
    public static Optional<UserChange> madeBy(Request request) {
        if (request.spec().equals(UserRequest.DELETE)) {
            return Optional.of(DELETION);
        } else if (request instanceof RotateSecret) {
            return Optional.of(SECRET);
        } else if (request.spec().equals(UserRequest.UPDATE)) {
            UserInfo sent = UserInfo.decode(request.body().duplicate());
            return sent.superUser() != null || sent.enabled() != null
                    ? Optional.of(STATUS)
                    : Optional.ofNullable(sent.password()).map(given -> SECRET);
        }
        boolean changesRights = request instanceof DeleteAcl
                || (request instanceof PutAcl put && !put.acl().entries().isEmpty());
        return changesRights ? Optional.of(RIGHTS) : Optional.empty();
    }
}
