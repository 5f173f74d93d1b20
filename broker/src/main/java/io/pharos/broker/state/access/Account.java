package io.pharos.broker.state.access;

import io.pharos.base.Clock;
import io.pharos.broker.config.AccessKeys;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.server.access.Credentials;
import io.pharos.server.access.Plane;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A principal that can sign requests, from any source. Immutable.
 *
 * @param source {@link UserDetails#STORED}, or the configuration key that defines it
 * @param secret null if this broker cannot decrypt it
 * @param previous the secret before a rotation; null for none
 * @param previousUntil when that one ends, in milliseconds since 1970
 */
record Account(
        String name,
        Kind kind,
        String source,
        boolean enabled,
        @Nullable Credential secret,
        @Nullable Credential previous,
        long previousUntil,
        Rights rights) {
    private static final String CREDENTIALS = "credentials";

    /** What an account may do besides what its entries allow. */
    enum Kind {
        NORMAL,
        /** An account of an ACL 1.0 file, which may also make every query that returns no messages. */
        PLAIN,
        /** A credential of the client plane, which may make every request of that plane. */
        CLIENT_PLANE,
        SUPER,
        /** A super user that may also replicate. */
        SERVER
    }

    /** A credential keeps all that its planes allow. */
    static Account of(Credentials.Entry entry) {
        Set<Plane> planes = entry.planes();
        Kind kind = planes.contains(Plane.BROKER)
                ? Kind.SERVER
                : planes.contains(Plane.OPERATOR) ? Kind.SUPER : Kind.CLIENT_PLANE;
        Credential credential = entry.credential();
        return new Account(
                credential.accessKey(),
                kind,
                CREDENTIALS,
                !planes.isEmpty(),
                credential,
                entry.other(),
                entry.other() == null ? 0 : Long.MAX_VALUE,
                Rights.NONE);
    }

    /** An account of an ACL 1.0 file. */
    static Account of(UserDetails plain) {
        return new Account(
                plain.name(),
                plain.user().isSuper() ? Kind.SUPER : Kind.PLAIN,
                AccessKeys.PLAIN_ACL.name(),
                true,
                new Credential(plain.name(), Objects.requireNonNull(plain.user().password())),
                null,
                0,
                new Rights(plain.entries()));
    }

    /** Whether a source is that of credentials or ACL 1.0 accounts, which are no users. */
    static boolean isInFile(String source) {
        return source.equals(CREDENTIALS) || source.equals(AccessKeys.PLAIN_ACL.name());
    }

    boolean isSuper() {
        return kind == Kind.SUPER || kind == Kind.SERVER;
    }

    /** The secrets that it may sign with. */
    List<Credential> secrets(Clock clock) {
        if (secret == null) {
            return List.of();
        }
        return previous != null && clock.wallMillis() < previousUntil ? List.of(secret, previous) : List.of(secret);
    }
}
