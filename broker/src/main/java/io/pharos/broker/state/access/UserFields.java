package io.pharos.broker.state.access;

import io.pharos.broker.core.request.CatalogConnection;
import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.UserChange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The users as named fields, for the catalog: the type, the status, the secret, and one field for each right. Thread-safe. */
public final class UserFields {
    /** Its value is empty, except in an {@link #export}, where it is equal for equal secrets. */
    public static final String SECRET = UserChange.SECRET_FIELD;

    /** In an {@link #export}, the end of a rotation's overlap, a space, and the encrypted secrets. */
    public static final String SEALED = "sealed";

    private static final String SUPER = UserChange.SUPER_FIELD;
    private static final String ENABLED = UserChange.ENABLED_FIELD;
    private static final String RIGHT = UserChange.RIGHT_FIELD;

    private final Accounts accounts;
    private final UserChanges changes;
    private final SecretTransfer transfer;
    private final ChangeLog log;

    UserFields(Accounts accounts, UserChanges changes, SecretTransfer transfer, ChangeLog log) {
        this.log = log;
        this.accounts = accounts;
        this.changes = changes;
        this.transfer = transfer;
    }

    /** A user's name, and the fields that a request sets or removes. */
    public record Named(String user, Set<String> fields) {}

    /** For a request that changes or deletes a user. */
    public Named namedBy(Request request) {
        if (request instanceof AddUser add) {
            return new Named(
                    add.details().name(),
                    fieldsOf(false, false, add.details().entries()).keySet());
        } else if (request instanceof RotateSecret rotation) {
            return new Named(rotation.user(), Set.of(SECRET));
        } else if (request instanceof PutAcl put) {
            return new Named(put.acl().user(), rightsOf(put.acl().entries()).keySet());
        } else if (request instanceof DeleteAcl delete) {
            UserTable.Row row = accounts.user(delete.user());
            AclResource resource = delete.resource();
            return new Named(
                    delete.user(),
                    resource != null
                            ? Set.of(UserChange.fieldOf(delete.policy(), resource))
                            : rightsOf(row == null ? List.of() : row.user().entries())
                                    .keySet());
        }
        UserRequest change = (UserRequest) request;
        Set<String> fields = new TreeSet<>();
        if (change.kind() == UserRequest.Kind.UPDATE) {
            UserInfo sent = UserInfo.decode(change.body().duplicate());
            Optional.ofNullable(sent.superUser()).ifPresent(given -> fields.add(SUPER));
            Optional.ofNullable(sent.enabled()).ifPresent(given -> fields.add(ENABLED));
            Optional.ofNullable(sent.password()).ifPresent(given -> fields.add(SECRET));
        }
        return new Named(change.name(), fields);
    }

    private static Map<String, String> rightsOf(List<AclEntry> entries) {
        Map<String, String> fields = new TreeMap<>();
        for (AclEntry entry : entries) {
            String actions = entry.actions().stream().map(AclAction::toString).collect(Collectors.joining(","));
            fields.put(
                    UserChange.fieldOf(entry.policy(), entry.resource()),
                    entry.allow() + " " + actions + " " + String.join("\n", entry.sourceIps()));
        }
        return fields;
    }

    /**
     * Limits the replayed fields of {@code wanted} to what their source still grants. It may have revoked them without the catalog,
     * as for {@code mqadmin}.
     */
    public static void keepRevocations(
            Map<String, String> source, Map<String, String> wanted, Predicate<String> isReplayed) {
        wanted.entrySet()
                .removeIf(field -> isReplayed.test(field.getKey())
                        && field.getKey().startsWith(RIGHT)
                        && !source.containsKey(field.getKey())
                        && parseRight(field).allow());
        source.entrySet().stream()
                .filter(field -> isReplayed.test(field.getKey()) && grantsNoMore(field, wanted.get(field.getKey())))
                .forEach(field -> wanted.put(field.getKey(), field.getValue()));
    }

    /** Whether a change of some fields leaves a user all that it could do before. A new secret does not. */
    public static boolean keepsAccess(Map<String, String> before, Map<String, String> after, Set<String> changed) {
        return changed.stream().allMatch(field -> {
            String old = before.get(field);
            String next = after.get(field);
            if (!isRight(field)) {
                return Set.of(SUPER, ENABLED).contains(field) && ("true".equals(next) || "false".equals(old));
            }
            return old == null
                    ? next == null || parseRight(Map.entry(field, next)).allow()
                    : old.equals(next) || grantsNoMore(Map.entry(field, old), next);
        });
    }

    /** Whether a field is that of a right on one topic or consumer group, which meets a condition. */
    public static boolean isRightOn(String field, BiPredicate<CatalogKind, String> subject) {
        if (!isRight(field)) {
            return false;
        }
        AclResource resource = AclResource.parse(field.split(" ", 3)[2]);
        return !resource.prefix()
                && switch (resource.type()) {
                    case TOPIC -> subject.test(CatalogKind.TOPIC, resource.name());
                    case GROUP -> subject.test(CatalogKind.GROUP, resource.name());
                    default -> false;
                };
    }

    /** Whether a field is that of a right. */
    public static boolean isRight(String field) {
        return field.startsWith(RIGHT);
    }

    /** The value of a right with other actions, which are separated by commas. */
    public static String withActions(String right, String actions) {
        String[] value = right.split(" ", 3);
        return value[0] + " " + actions + " " + value[2];
    }

    /** Whether two values of a right have the same decision and addresses, so that one can add to the other. */
    public static boolean areAlike(String one, String other) {
        String[] first = one.split(" ", 3);
        String[] second = other.split(" ", 3);
        return first[0].equals(second[0])
                && Set.copyOf(first[2].lines().toList())
                        .equals(Set.copyOf(second[2].lines().toList()));
    }

    /** The value of a right after a grant. As in the command, it adds to a value that is alike, and replaces any other. */
    public static String granted(@Nullable String before, String grant) {
        return before == null || !areAlike(before, grant)
                ? grant
                : withActions(
                        before,
                        Stream.of(before, grant)
                                .flatMap(right -> Stream.of(right.split(" ", 3)[1].split(",", -1)))
                                .map(AclAction::parse)
                                .distinct()
                                .sorted()
                                .map(AclAction::toString)
                                .collect(Collectors.joining(",")));
    }

    private static boolean grantsNoMore(Map.Entry<String, String> field, @Nullable String other) {
        if (!field.getKey().startsWith(RIGHT)) {
            return Set.of(SUPER, ENABLED).contains(field.getKey()) && !Boolean.parseBoolean(field.getValue());
        }
        AclEntry right = parseRight(field);
        if (other == null) {
            return !right.allow();
        }
        AclEntry wider = parseRight(Map.entry(field.getKey(), other));
        boolean isSubset =
                (wider.actions().contains(AclAction.ALL) || wider.actions().containsAll(right.actions()))
                        && (wider.sourceIps().isEmpty() || wider.sourceIps().equals(right.sourceIps()));
        return wider.allow() && (!right.allow() || isSubset);
    }

    private static AclEntry parseRight(Map.Entry<String, String> field) {
        String[] name = field.getKey().split(" ", 3);
        String[] value = field.getValue().split(" ", 3);
        return new AclEntry(
                AclEntry.Policy.parse(name[1]),
                AclResource.parse(name[2]),
                Stream.of(value[1].split(",", -1)).map(AclAction::parse).collect(Collectors.toSet()),
                value[2].lines().toList(),
                Boolean.parseBoolean(value[0]));
    }

    private static Map<String, String> fieldsOf(boolean superUser, boolean enabled, List<AclEntry> entries) {
        Map<String, String> fields = rightsOf(entries);
        fields.putAll(Map.of(SUPER, Boolean.toString(superUser), ENABLED, Boolean.toString(enabled), SECRET, ""));
        return fields;
    }

    public Stream<String> names() {
        return accounts.users().map(row -> row.user().name());
    }

    /** Whether this group has deleted a user after a time, as far as its commit log reaches back. Blocks. */
    public boolean wasDeletedSince(String name, long millis) {
        try {
            return log.hasSince(millis, UserTable.delete(name));
        } catch (IOException failure) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "the commit log cannot be read: " + failure.getMessage());
        }
    }

    /** Whether this broker has a key with which secrets can leave it. */
    public boolean exportsSecrets() {
        return transfer.cipher() != null;
    }

    /** Null if there is no such user. */
    public @Nullable Map<String, String> read(String name) {
        UserTable.Row row = accounts.user(name);
        return row == null
                ? null
                : fieldsOf(
                        row.user().superUser(), row.user().enabled(), row.user().entries());
    }

    /** As {@link #read}, with {@link #SEALED}. That is empty if this broker cannot decrypt or encrypt the secrets. */
    public @Nullable Map<String, String> export(String name) {
        UserTable.Row row = accounts.user(name);
        if (row == null) {
            return null;
        }
        StoredUser user = row.user();
        Map<String, String> fields = fieldsOf(user.superUser(), user.enabled(), user.entries());
        try {
            SecretCipher cipher = transfer.cipher();
            Credential secret = row.account().secret();
            fields.put(SEALED, user.previousUntil() + " " + transfer.seal(user, cipher));
            fields.put(SECRET, cipher == null || secret == null ? "" : cipher.check(secret));
        } catch (RequestFailed noKey) {
            fields.put(SEALED, "");
        }
        return fields;
    }

    /** Creates or replaces a user in one change. Without {@link #SEALED}, its secrets stay. Blocks. */
    public void write(String name, Map<String, String> fields) {
        String withheld = accounts.withheld();
        if (withheld != null) {
            throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, withheld);
        }
        UserInfo info = new UserInfo(
                name, null, Boolean.parseBoolean(fields.get(SUPER)), Boolean.parseBoolean(fields.get(ENABLED)));
        List<AclEntry> entries = fields.entrySet().stream()
                .filter(field -> field.getKey().startsWith(RIGHT))
                .map(UserFields::parseRight)
                .toList();
        changes.change(
                read(name) == null ? "user created" : "user updated",
                name,
                CatalogConnection.exchangeFor(AddUser.SPEC),
                before -> {
                    if (before != null && !fields.containsKey(SEALED)) {
                        return new StoredUser(
                                name,
                                info.isSuper(),
                                info.isEnabled(),
                                before.secret(),
                                before.previous(),
                                before.previousUntil(),
                                entries);
                    }
                    String[] sealed = fields.getOrDefault(SEALED, "").split(" ", 2);
                    if (sealed.length < 2) {
                        throw new RequestFailed(
                                ResponseCode.SYSTEM_ERROR,
                                "no other broker group can send the new secret; run 'pharos user rotate' or 'pharos user delete'");
                    }
                    return transfer.open(new UserDetails(
                            info, entries, UserDetails.STORED, Long.parseLong(sealed[0]), null, sealed[1]));
                });
    }
}
