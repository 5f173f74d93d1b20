package io.pharos.broker.state.access;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.server.access.Credentials;
import io.pharos.server.access.Plane;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets secrets travel between groups without showing them to the operator who carries them. The key is that of the server's
 * credential, or else that of the key file. Thread-safe.
 */
final class SecretTransfer {
    private static final String SEPARATOR = ":";

    private final Accounts accounts;
    private final @Nullable Supplier<Credential> own;

    /** {@code own} is the credential that this server signs with; null for none. */
    SecretTransfer(Accounts accounts, @Nullable Supplier<Credential> own) {
        this.accounts = accounts;
        this.own = own;
    }

    /** Null if this broker has no key. */
    @Nullable
    SecretCipher cipher() {
        return own == null ? accounts.keyFile() : new SecretCipher(own.get());
    }

    /** Returns {@code SECRET:PREVIOUS:KEY}, where the previous secret may be empty. */
    String seal(StoredUser user, @Nullable SecretCipher cipher) {
        if (cipher == null) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "secrets leave a broker only encrypted, and this one has no key; give both groups the same"
                            + " innerClientAuthenticationCredentials");
        }
        StoredSecret previous = user.previous();
        return String.join(
                SEPARATOR,
                cipher.encrypt(user.name(), reveal(user, user.secret())),
                previous == null ? "" : cipher.encrypt(user.name(), reveal(user, previous)),
                cipher.name());
    }

    private String reveal(StoredUser user, StoredSecret secret) {
        String text = secret.reveal(user.name(), accounts.keyFile());
        if (text == null) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "this broker cannot decrypt the secret of " + user.name() + "; give it its group's userKeyFile");
        }
        return text;
    }

    /** A user with a password or with sealed secrets, as this broker stores it. */
    StoredUser open(UserDetails details) {
        String name = details.name();
        List<String> secrets = details.sealedSecrets() == null
                ? List.of(UserChanges.checkedSecret(details.user().password()))
                : open(name, details.sealedSecrets());
        StoredUser first = accounts.newUser(details.user(), secrets.get(0)).plus(details.entries());
        return secrets.size() == 1
                ? first
                : first.withSecrets(
                        first.secret(),
                        accounts.seal(name, UserChanges.checkedSecret(secrets.get(1))),
                        details.previousSecretUntil());
    }

    /** The secret, and the previous one if there is one. */
    private List<String> open(String user, String sealed) {
        String[] parts = sealed.split(SEPARATOR, 3);
        String key = parts[parts.length - 1];
        Credentials.Entry server = accounts.credentials().find(key);
        SecretCipher cipher = server != null && server.planes().contains(Plane.BROKER)
                ? new SecretCipher(server.credential())
                        .alsoReading(server.other() == null ? null : new SecretCipher(server.other()))
                : accounts.keyFile();
        List<String> secrets = new ArrayList<>();
        for (int i = 0; i == 0 || (i == 1 && parts.length == 3 && !parts[1].isEmpty()); i++) {
            String secret = cipher == null ? null : cipher.decrypt(user, parts[i]);
            if (secret == null) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        "the secret of " + Quoted.bounded(user) + " is encrypted with [" + Quoted.bounded(key)
                                + "], which this broker does not have; give both groups the same credential");
            }
            secrets.add(secret);
        }
        return secrets;
    }
}
