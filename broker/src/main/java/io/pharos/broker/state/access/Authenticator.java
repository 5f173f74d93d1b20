package io.pharos.broker.state.access;

import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Verifies the signatures of remoting requests and gRPC calls. Thread-safe; never blocks. */
final class Authenticator {
    private final Accounts accounts;
    private final Clock clock;
    private final LoginThrottle throttle;

    /** The outcome: an account with the secret that it used, or a denial. */
    record Result(
            @Nullable Account account,
            @Nullable Credential secret,
            @Nullable Denial denial) {
        static Result denied(Denial denial) {
            return new Result(null, null, denial);
        }
    }

    Authenticator(Accounts accounts, Clock clock) {
        this.accounts = accounts;
        this.clock = clock;
        throttle = new LoginThrottle(clock);
    }

    static @Nullable String claimedName(Connection connection, Command command) {
        return connection instanceof VerifiedConnection verified
                ? verified.claimedAccessKey()
                : command.ext().get(Signatures.ACCESS_KEY);
    }

    Result authenticate(Connection connection, Command command) {
        String name = claimedName(connection, command);
        if (name == null || name.isBlank()) {
            return Result.denied(Denial.unauthenticated(
                    "", "username cannot be null. Give the client an access key and a secret key."));
        }
        Account account = accounts.find(name);
        if (account == null) {
            return denied(name, "is not found. Check the access key, or see 'pharos user list'.");
        }
        List<Credential> secrets = account.secrets(clock);
        if (secrets.isEmpty()) {
            return denied(name, "has a secret that this broker cannot decrypt. Give it its group's userKeyFile.");
        }
        Credential proved = throttle.provedBy(connection, secrets);
        if (proved == null && throttle.isBlocked(connection, name)) {
            return Result.denied(
                    new Denial(
                            Denial.Cause.THROTTLED,
                            name,
                            null,
                            "check signature failed too often from this address. Correct the secret key, and try again in a second."));
        }
        Credential secret = signer(connection, command, secrets);
        if (secret == null) {
            if (proved == null) {
                throttle.failed(connection, name);
            }
            return Result.denied(
                    Denial.unauthenticated(name, "check signature failed. Correct the client's secret key."));
        }
        if (!secret.equals(proved)) {
            throttle.succeeded(connection, secret);
        }
        return account.enabled()
                ? new Result(account, secret, null)
                : denied(name, "is disabled. See 'pharos user update --enable'.");
    }

    private static Result denied(String name, String reason) {
        return Result.denied(Denial.unauthenticated(name, Acl.subjectOf(Quoted.bounded(name)) + " " + reason));
    }

    /** The secret of a request that has passed {@link #authenticate}. It is verified again only during an overlap. */
    @Nullable
    Credential secretOf(Account account, Exchange exchange) {
        List<Credential> secrets = account.secrets(clock);
        return secrets.size() == 1 ? secrets.get(0) : signer(exchange.connection(), exchange.command(), secrets);
    }

    /** Whether an account may still sign with a secret. */
    boolean isValid(Account account, Credential secret) {
        return account.enabled() && account.secrets(clock).stream().anyMatch(secret::matches);
    }

    private static @Nullable Credential signer(Connection connection, Command command, List<Credential> secrets) {
        for (Credential secret : secrets) {
            if (connection instanceof VerifiedConnection verified
                    ? isSame(verified.credential(), secret)
                    : Signatures.areSigned(command.ext(), command.body(), secret)) {
                return secret;
            }
        }
        return null;
    }

    private static boolean isSame(@Nullable Credential verified, Credential secret) {
        return verified != null && secret.matches(verified);
    }
}
