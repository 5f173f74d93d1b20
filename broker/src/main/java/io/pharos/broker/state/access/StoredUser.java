package io.pharos.broker.state.access;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user in the replicated state. Immutable.
 *
 * @param previous the secret before a rotation; null for none
 * @param previousUntil when that one ends, in milliseconds since 1970
 */
record StoredUser(
        String name,
        boolean superUser,
        boolean enabled,
        StoredSecret secret,
        @Nullable StoredSecret previous,
        long previousUntil,
        List<AclEntry> entries) {
    private static final int BYTES_PER_USER = 800;
    private static final int BYTES_PER_ENTRY = 280;
    private static final int BYTES_PER_ADDRESS = 300;

    StoredUser {
        entries = List.copyOf(entries);
    }

    StoredUser withEntries(List<AclEntry> next) {
        return new StoredUser(name, superUser, enabled, secret, previous, previousUntil, next);
    }

    /** Each new entry replaces the one for its policy and resource. */
    StoredUser plus(List<AclEntry> added) {
        Map<List<Object>, AclEntry> all = new LinkedHashMap<>();
        Stream.concat(entries.stream(), added.stream())
                .forEach(entry -> all.put(List.of(entry.policy(), entry.resource()), entry));
        return withEntries(List.copyOf(all.values()));
    }

    StoredUser withSecrets(StoredSecret next, @Nullable StoredSecret before, long until) {
        return new StoredUser(name, superUser, enabled, next, before, before == null ? 0 : until, entries);
    }

    /** An equal user, unless one of its secrets needs the other key of a rotation. */
    StoredUser withCurrentKey(@Nullable SecretCipher keyFile) {
        return withSecrets(
                secret.withCurrentKey(name, keyFile),
                previous == null ? null : previous.withCurrentKey(name, keyFile),
                previousUntil);
    }

    /** Throws {@link IllegalArgumentException} for a source address that is none. */
    Account toAccount(String source, @Nullable SecretCipher keyFile) {
        return new Account(
                name,
                superUser ? Account.Kind.SUPER : Account.Kind.NORMAL,
                source,
                enabled,
                credential(secret, keyFile),
                credential(previous, keyFile),
                previousUntil,
                new Rights(entries));
    }

    private @Nullable Credential credential(@Nullable StoredSecret stored, @Nullable SecretCipher keyFile) {
        String text = stored == null ? null : stored.reveal(name, keyFile);
        return text == null ? null : new Credential(name, text);
    }

    /** An estimate of the heap that the user and its account take. */
    long retainedBytes() {
        long bytes = BYTES_PER_USER + 2L * name.length() + 4L * secret.text().length();
        bytes += previous == null ? 0 : 4L * previous.text().length();
        for (AclEntry entry : entries) {
            bytes += BYTES_PER_ENTRY
                    + 2L * entry.resource().name().length()
                    + (long) BYTES_PER_ADDRESS * entry.sourceIps().size();
        }
        return bytes;
    }

    /** Words are stored as text, so that the format does not depend on the order of an enum. */
    void write(Encoder out) {
        out.utf(name);
        out.bool(superUser);
        out.bool(enabled);
        List<StoredSecret> secrets = previous == null ? List.of(secret) : List.of(secret, previous);
        out.list(secrets, each -> {
            out.bool(each.encrypted());
            out.utf(each.text());
        });
        out.int64(previousUntil);
        out.list(entries, entry -> {
            out.bool(entry.policy() == AclEntry.Policy.DEFAULT);
            out.utf(entry.resource().toString());
            out.list(entry.actions(), action -> out.utf(action.toString()));
            out.list(entry.sourceIps(), out::utf);
            out.bool(entry.allow());
        });
    }

    static StoredUser read(Decoder in) {
        String name = in.utf();
        boolean superUser = in.bool();
        boolean enabled = in.bool();
        List<StoredSecret> secrets = in.list(() -> new StoredSecret(in.bool(), in.utf()));
        return new StoredUser(
                name,
                superUser,
                enabled,
                secrets.get(0),
                secrets.size() > 1 ? secrets.get(1) : null,
                in.int64(),
                in.list(() -> readEntry(in)));
    }

    private static AclEntry readEntry(Decoder in) {
        return new AclEntry(
                in.bool() ? AclEntry.Policy.DEFAULT : AclEntry.Policy.CUSTOM,
                AclResource.parse(in.utf()),
                Set.copyOf(in.list(() -> AclAction.parse(in.utf()))),
                in.list(in::utf),
                in.bool());
    }
}
