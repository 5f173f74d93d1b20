package io.pharos.broker.state.access;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.request.CatalogConnection;
import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.remoting.Exchange;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and stores changes of users, one at a time. Each record is a whole user. Thread-safe; blocks. */
final class UserChanges {
    private static final Logger LOG = LoggerFactory.getLogger(UserChanges.class);
    private static final int MAX_NAME_CHARS = 128;
    private static final int MAX_SECRET_CHARS = 1_024;
    private static final int MAX_USER_BYTES = 512 << 10;

    private final AccessControl access;
    private final Accounts accounts;
    private final ChangeLog log;
    private final MemoryAccount memory;

    UserChanges(AccessControl access, ChangeLog log, MemoryAccount memory) {
        this.access = access;
        this.log = log;
        this.memory = memory;
        accounts = access.accounts;
    }

    static RequestFailed notFound(String name) {
        return new RequestFailed(
                ResponseCode.NO_PERMISSION,
                "The user " + Quoted.bounded(name) + " is not found; create it first, or see 'pharos user list'");
    }

    static String checkedSecret(@Nullable String secret) {
        if (secret == null || secret.isBlank() || secret.length() > MAX_SECRET_CHARS) {
            throw invalid("a user needs a password of 1 to " + MAX_SECRET_CHARS + " characters. To copy users between"
                    + " Pharos brokers, which show no passwords, use 'pharos broker copy-metadata'");
        }
        return secret;
    }

    /** Changes a user that must exist. */
    void update(String change, String name, Exchange exchange, UnaryOperator<StoredUser> update) {
        change(change, name, exchange, before -> {
            if (before == null) {
                throw notFound(name);
            }
            return update.apply(before);
        });
    }

    /** {@code update} gets null for a user that does not exist, and returns null for one that is not to exist. */
    synchronized void change(
            String change,
            String name,
            Exchange exchange,
            Function<@Nullable StoredUser, @Nullable StoredUser> update) {
        if (accounts.hasUnstoredCopies()) {
            storeConfigured();
        }
        log.requireSettled();
        UserTable.Row row = accounts.user(name);
        StoredUser before = row == null ? null : row.user();
        // First, so that a manager learns nothing about a user that is beyond its rights.
        checkManager(exchange, before, ResponseCode.NO_PERMISSION);
        StoredUser after = update.apply(before);
        if (Objects.equals(before, after)) {
            return;
        }
        checkManager(exchange, after, ResponseCode.SYSTEM_ERROR);
        checkNotHidden(name, before == null ? after : null, exchange);
        checkRemaining(before, after);
        store(name, before, after);
        List<AclEntry> old = before == null ? List.of() : before.entries();
        List<AclEntry> next = after == null ? List.of() : after.entries();
        Who who = Who.of(exchange);
        if (change.startsWith("user")) {
            Audit.changed(change, name, who, describe(before), describe(after));
        }
        without(old, next).forEach(entry -> Audit.changed("acl entry removed", name, who, entry.toString(), "none"));
        without(next, old).forEach(entry -> Audit.changed("acl entry added", name, who, "none", entry.toString()));
    }

    private static Stream<AclEntry> without(List<AclEntry> entries, List<AclEntry> others) {
        Set<AclEntry> excluded = Set.copyOf(others);
        return entries.stream().filter(entry -> !excluded.contains(entry));
    }

    private static String describe(@Nullable StoredUser user) {
        return user == null
                ? "none"
                : (user.superUser() ? "super" : "normal") + (user.enabled() ? ", enabled" : ", disabled");
    }

    /** A normal user may manage only users that can do nothing that it cannot do itself. */
    private void checkManager(Exchange exchange, @Nullable StoredUser user, int superUserCode) {
        if (user == null || !access.isEnabled() || CatalogConnection.isSenderOf(exchange)) {
            return;
        }
        Account manager = access.accountOf(exchange);
        if (manager != null && manager.isSuper()) {
            return;
        }
        if (manager == null || user.superUser()) {
            throw new RequestFailed(superUserCode, "only a super user may create, change or delete a super user");
        }
        for (AclEntry entry : user.entries()) {
            if (!manager.rights().include(entry)) {
                throw new RequestFailed(
                        ResponseCode.NO_PERMISSION,
                        Acl.subjectOf(manager.name()) + " may not manage a user with [" + entry
                                + "], because it lacks that right itself; ask a super user");
            }
        }
    }

    /**
     * Refuses a change that would have no effect, because an account in a file has the user's name. An import may
     * create the user with that account's secret.
     *
     * @param created null unless the user is new
     */
    private void checkNotHidden(String name, @Nullable StoredUser created, Exchange exchange) {
        Account hiding = accounts.inFiles(name);
        if (hiding == null || (created != null && isImportOf(hiding, created, exchange))) {
            return;
        }
        throw new RequestFailed(
                ResponseCode.NO_PERMISSION,
                "the change would have no effect, because " + name + " is also "
                        + (hiding.source().equals(AccessKeys.PLAIN_ACL.name())
                                ? "an account in an ACL 1.0 file; change or remove it there"
                                : "a credential in innerClientAuthenticationCredentials or credentialsFile; change"
                                        + " it there on every server, or give that credential another name"));
    }

    /** A normal user must not learn whether it has guessed the secret. */
    private boolean isImportOf(Account hiding, StoredUser created, Exchange exchange) {
        Account manager = access.accountOf(exchange);

        return (!access.isEnabled() || CatalogConnection.isSenderOf(exchange) || (manager != null && manager.isSuper()))
                && hasSecretOf(hiding, created);
    }

    private void checkRemaining(@Nullable StoredUser before, @Nullable StoredUser after) {
        if (before == null) {
            return;
        }
        if (access.isEnabled()
                && isActiveSuper(before)
                && (after == null || !isActiveSuper(after))
                && accounts.users().filter(row -> isActiveSuper(row.user())).count() == 1) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    before.name() + " is the last super user; first create another with 'pharos user create --super'");
        }
        String key = accounts.configuredBy(before.name());
        if (after == null && key != null) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    key + " would create " + before.name() + " again; disable the user, or first remove that key from"
                            + " each replica's configuration and restart it");
        }
    }

    private static boolean isActiveSuper(StoredUser user) {
        return user.superUser() && user.enabled();
    }

    private void store(String name, @Nullable StoredUser before, @Nullable StoredUser after) {
        byte[] record = after == null ? UserTable.delete(name) : checkedRecord(after);
        long growth = (after == null ? 0 : after.retainedBytes()) - (before == null ? 0 : before.retainedBytes());
        memory.require(growth, ResponseCode.SYSTEM_ERROR, "the user was not changed");
        commit(record);
    }

    private void commit(byte[] record) {
        try {
            log.commit(record);
        } catch (IOException failure) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "change not flushed; send it again: " + failure.getMessage());
        }
    }

    /** Records the store's protection. A refusal leaves it to the next call. */
    synchronized void protect(Protection next) {
        try {
            log.requireSettled();
            Protection before = accounts.table().protection();
            commit(UserTable.protect(next));
            Audit.changed("required protection", "store", new Who("configuration", null), before.name(), next.name());
        } catch (RequestFailed notYet) {
            LOG.debug("protection not recorded yet reason=[{}]", notYet.remark());
        }
    }

    static byte[] checkedRecord(StoredUser user) {
        String name = user.name();
        if (name.isBlank() || name.length() > MAX_NAME_CHARS || name.chars().anyMatch(Character::isISOControl)) {
            throw invalid("a user name has 1 to " + MAX_NAME_CHARS + " characters, and no control characters");
        }
        try {
            Rights unused = new Rights(user.entries());
        } catch (IllegalArgumentException address) {
            throw invalid("sourceIps: " + Quoted.bounded(String.valueOf(address.getMessage())));
        }
        byte[] record = UserTable.put(user);
        if (record.length > MAX_USER_BYTES) {
            throw invalid("the entries of a user may take " + MAX_USER_BYTES + " bytes, and these need " + record.length
                    + "; replace names by a prefix, such as Topic:shop-*");
        }
        return record;
    }

    /** Stores the users that the configuration creates, and those that need the other key with the current one. A refusal leaves the rest to the next call. */
    synchronized void storeConfigured() {
        try {
            // The table must have every change before a user is copied from it.
            log.requireSettled();
            for (UserTable.Row row : accounts.unstored().toList()) {
                log.requireSettled();
                StoredUser user = row.user();
                store(user.name(), null, user);
                Audit.changed(
                        "user created", user.name(), new Who(row.account().source(), null), "none", describe(user));
            }
            for (StoredUser copy : copiesOfServerCredentials()) {
                log.requireSettled();
                store(copy.name(), copy, null);
                Audit.changed("user deleted", copy.name(), new Who("configuration", null), describe(copy), "none");
            }
            for (StoredUser user : accounts.table().withOtherKey()) {
                log.requireSettled();
                store(user.name(), user, user.withCurrentKey(accounts.keyFile()));
            }
        } catch (RequestFailed notYet) {
            LOG.debug("configured users not stored yet reason=[{}]", notYet.remark());
        }
    }

    List<StoredUser> copiesOfServerCredentials() {
        return accounts.credentials().all().stream()
                .flatMap(entry -> Stream.ofNullable(
                        accounts.table().find(entry.credential().accessKey())))
                .map(UserTable.Row::user)
                .filter(this::isCopyOfServerCredential)
                .toList();
    }

    /**
     * Pharos 1.0.0 migrated the servers' credential of Apache RocketMQ as a super user. The credential hides that user, whose old secret would
     * be valid again once the credential has another name. The only super user stays unless it has the credential's secret.
     */
    private boolean isCopyOfServerCredential(StoredUser user) {
        Account hiding = user.superUser() ? accounts.inFiles(user.name()) : null;
        if (hiding == null || hiding.kind() != Account.Kind.SERVER || accounts.configuredBy(user.name()) != null) {
            return false;
        }
        return hasSecretOf(hiding, user)
                || accounts.users()
                        .anyMatch(row -> isActiveSuper(row.user())
                                && accounts.inFiles(row.user().name()) == null);
    }

    private boolean hasSecretOf(Account hiding, StoredUser user) {
        Credential secret =
                user.toAccount(UserDetails.STORED, accounts.keyFile()).secret();
        Credential hidingSecret = hiding.secret();
        return secret != null && hidingSecret != null && hidingSecret.matches(secret);
    }

    private static RequestFailed invalid(String reason) {
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, reason);
    }
}
