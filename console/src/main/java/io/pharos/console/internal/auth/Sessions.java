package io.pharos.console.internal.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.console.internal.auth.UsersFile.Account;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Logins and their sessions, in memory. Without a users file, every caller is an operator. Thread-safe. */
public final class Sessions {
    public static final Duration LIFETIME = Duration.ofHours(12);
    private static final int MAX_SESSIONS = 1000;
    private static final int MAX_FAILURES = 5;
    private static final Duration LOCKOUT = Duration.ofMinutes(1);
    private static final int MAX_TRACKED_ADDRESSES = 10_000;

    private final @Nullable UsersFile users;
    private final SecureRandom random = new SecureRandom();
    private final Cache<String, Account> sessions;
    private final Cache<String, Integer> failures;

    /** A password check occupies a core, which {@code standalone} shares with its broker. */
    private final Semaphore passwordChecks = new Semaphore(2, true);

    /** Logins that are checked or wait for a check. Each holds a server thread. */
    private final Semaphore logins = new Semaphore(12);

    /** The caller of a request. The name is null if the console has no login. */
    public record User(@Nullable String name, Role role) {}

    /** A login was not checked, because there are too many. */
    public static final class ThrottledException extends Exception {
        private static final long serialVersionUID = 1;
    }

    public Sessions(@Nullable UsersFile users, Clock clock) {
        this.users = users;
        sessions = Caffeine.newBuilder()
                .ticker(clock::monotonicNanos)
                .expireAfterWrite(LIFETIME)
                .maximumSize(MAX_SESSIONS)
                .build();
        failures = Caffeine.newBuilder()
                .ticker(clock::monotonicNanos)
                .expireAfterWrite(LOCKOUT)
                .maximumSize(MAX_TRACKED_ADDRESSES)
                .build();
    }

    /** Returns a session token; empty if the name or the password is wrong. */
    public Optional<String> login(String name, String password, String address) throws ThrottledException {
        if (users == null) {
            return Optional.empty();
        }
        if (isLockedOut(address) || !logins.tryAcquire()) {
            throw new ThrottledException();
        }
        passwordChecks.acquireUninterruptibly();
        try {
            if (isLockedOut(address)) {
                throw new ThrottledException();
            }
            Optional<Account> account = users.find(name);
            if (!account.map(Account::password).orElse(PasswordHash.NONE).matches(password)) {
                failures.asMap().merge(address, 1, Integer::sum);
                return Optional.empty();
            }
            byte[] bytes = new byte[32];
            random.nextBytes(bytes);
            String token = HexFormat.of().formatHex(bytes);
            sessions.put(token, account.orElseThrow());
            return Optional.of(token);
        } finally {
            passwordChecks.release();
            logins.release();
        }
    }

    private boolean isLockedOut(String address) {
        return failures.asMap().getOrDefault(address, 0) >= MAX_FAILURES;
    }

    /** The user of a session, with the current role. A new password or the user's removal ends the session. */
    public Optional<User> user(@Nullable String token) {
        if (users == null) {
            return Optional.of(new User(null, Role.OPERATOR));
        }
        Account atLogin = token == null ? null : sessions.getIfPresent(token);
        return atLogin == null
                ? Optional.empty()
                : users.find(atLogin.name())
                        .filter(current -> current.password().equals(atLogin.password()))
                        .map(current -> new User(current.name(), current.role()));
    }

    public void logout(String token) {
        sessions.invalidate(token);
    }
}
