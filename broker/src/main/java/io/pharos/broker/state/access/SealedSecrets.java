package io.pharos.broker.state.access;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import java.util.Optional;

/** Opens the secrets that a broker has sealed for the other servers, for a caller who has their credential. */
public final class SealedSecrets {
    private SealedSecrets() {}

    /** The user with its current password; empty if its secret is sealed with another key. */
    public static Optional<UserDetails> open(UserDetails details, Credential server) {
        String sealed = details.sealedSecrets();
        UserInfo user = details.user();
        return Optional.ofNullable(
                        sealed == null
                                ? user.password()
                                : new SecretCipher(server).decrypt(user.name(), sealed.split(":", 2)[0]))
                .map(secret -> new UserDetails(
                        new UserInfo(user.name(), secret, user.isSuper(), user.isEnabled()), details.entries()));
    }
}
