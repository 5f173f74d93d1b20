package io.pharos.console.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.console.auth.UsersFile.Account;
import io.pharos.protocol.auth.Credential;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Logins and their sessions, in memory. Without any source of users, every caller is an operator. Thread-safe. */
public final class Logins {
    public static final Duration LIFETIME = Duration.ofHours(12);
    private static final int MAX_SESSIONS = 1000;
    private static final int MAX_FAILURES = 5;

    /** Everybody behind a proxy has one address, so one person's mistakes must not reach this limit. */
    private static final int MAX_FAILURES_OF_ADDRESS = 25;

    private static final Duration LOCKOUT = Duration.ofMinutes(1);
    private static final int MAX_TRACKED_ADDRESSES = 10_000;

    private final @Nullable UsersFile users;
    private final SecureRandom random = new SecureRandom();
    private final @Nullable ClusterUsers cluster;

    /** Each finds the present state of its user. */
    private final Cache<String, Supplier<Optional<User>>> sessions;

    private final Cache<String, Integer> failures;

    /** A password check occupies a core, which {@code standalone} shares with its broker. */
    private final Semaphore passwordChecks = new Semaphore(2, true);

    /** Logins that are checked or wait for a check. Each holds a server thread. */
    private final Semaphore logins = new Semaphore(12);

    /** The caller of a request. The name is null if the console has no login. Only a user of the cluster has a credential. */
    public record User(
            @Nullable String name, UserRole role, @Nullable Credential credential) {
        public User(@Nullable String name, UserRole role) {
            this(name, role, null);
        }

        /** The brokers decide what it may change. */
        static User of(Credential credential) {
            return new User(credential.accessKey(), UserRole.OPERATOR, credential);
        }
    }

    /** A login was not checked, because there are too many. */
    public static final class ThrottledException extends Exception {
        private static final long serialVersionUID = 1;
    }

    public Logins(@Nullable UsersFile users, @Nullable ClusterUsers cluster, Clock clock) {
        this.users = users;
        this.cluster = cluster;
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
        if (users == null && cluster == null) {
            return Optional.empty();
        }
        if (isLockedOut(name, address) || !logins.tryAcquire()) {
            throw new ThrottledException();
        }
        passwordChecks.acquireUninterruptibly();
        try {
            if (isLockedOut(name, address)) {
                throw new ThrottledException();
            }
            Supplier<Optional<User>> session = sessionOf(name, password);
            if (session.get().isEmpty()) {
                failures.asMap().merge(address, 1, Integer::sum);
                failures.asMap().merge(keyOf(name, address), 1, Integer::sum);
                return Optional.empty();
            }
            byte[] bytes = new byte[32];
            random.nextBytes(bytes);
            String token = HexFormat.of().formatHex(bytes);
            sessions.put(token, session);
            return Optional.of(token);
        } finally {
            passwordChecks.release();
            logins.release();
        }
    }

    /** A name in the users file hides a user of the cluster. */
    private Supplier<Optional<User>> sessionOf(String name, String password) {
        Optional<Account> account = inFile(name);
        PasswordHash hash = account.map(Account::password).orElse(PasswordHash.NONE);
        if (users != null && hash.matches(password)) {
            return () -> inFile(name)
                    .filter(current -> current.password().equals(hash))
                    .map(current -> new User(current.name(), current.role()));
        }
        ClusterUsers brokers = cluster;
        if (brokers == null || account.isPresent() || name.isBlank() || password.isEmpty()) {
            return Optional::empty;
        }
        Credential credential = new Credential(name, password);
        return () -> Optional.of(credential).filter(brokers::isValid).map(User::of);
    }

    private Optional<Account> inFile(String name) {
        return users == null ? Optional.empty() : users.find(name);
    }

    /** The user whom a trusted proxy has authenticated. */
    public Optional<User> named(String name) {
        return inFile(name)
                .map(account -> new User(account.name(), account.role()))
                .or(() ->
                        cluster == null ? Optional.empty() : cluster.find(name).map(User::of));
    }

    private boolean isLockedOut(String name, String address) {
        return failures.asMap().getOrDefault(keyOf(name, address), 0) >= MAX_FAILURES
                || failures.asMap().getOrDefault(address, 0) >= MAX_FAILURES_OF_ADDRESS;
    }

    /** The hash bounds the size of a name that anybody can send. */
    private static String keyOf(String name, String address) {
        return address + " " + name.hashCode();
    }

    /** The user of a session, with the current role. A new password or the user's removal ends the session. */
    public Optional<User> user(@Nullable String token) {
        if (users == null && cluster == null) {
            return Optional.of(new User(null, UserRole.OPERATOR));
        }
        Supplier<Optional<User>> session = token == null ? null : sessions.getIfPresent(token);
        return session == null ? Optional.empty() : session.get();
    }

    public void logout(String token) {
        sessions.invalidate(token);
    }
}
