package io.pharos.broker.state.access;

import io.pharos.protocol.internal.access.UserDetails;

/** The rules for a stored user, for a command that checks a whole file before it sends a part. */
public final class UserCheck {
    private UserCheck() {}

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} if every broker would refuse this user. */
    public static void require(UserDetails user) {
        String secret = user.sealedSecrets() == null
                ? UserChanges.checkedSecret(user.user().password())
                : user.sealedSecrets();
        var unused = UserChanges.checkedRecord(new StoredUser(
                user.name(), false, true, StoredSecret.of(user.name(), secret, null), null, 0, user.entries()));
    }
}
