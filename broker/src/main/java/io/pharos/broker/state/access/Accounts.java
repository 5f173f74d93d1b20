package io.pharos.broker.state.access;

import io.pharos.broker.config.AccessKeys;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.server.access.Credentials;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All accounts that can sign requests. Where sources share a name, the first decides: the servers' credentials, ACL 1.0
 * files, stored users, and then the users that the configuration creates. Thread-safe.
 */
final class Accounts {
    private final Supplier<Credentials> credentials;
    private final UserKeyFiles keys;
    private final UserTable table;

    /** They can sign from the start, and are stored once the group accepts changes. */
    private final Map<String, UserTable.Row> configured = new TreeMap<>();

    /** What a new store starts with in place of the configured users; null for these themselves. */
    private volatile @Nullable Map<String, UserTable.Row> fromCluster;

    private volatile @Nullable String withheld;
    private volatile Map<String, Account> plain = Map.of();

    /** {@code migrated} are the accounts of ACL 1.0 files that become users. */
    Accounts(Settings config, Supplier<Credentials> credentials, List<UserDetails> migrated, Runnable onChange)
            throws IOException {
        this.credentials = credentials;
        keys = new UserKeyFiles(config);
        table = new UserTable(keys.cipher(), onChange);
        SecretKeys.Pair first = AccessKeys.authenticates(config) ? AccessKeys.firstUser(config) : null;
        if (first != null) {
            configure(
                    new UserDetails(new UserInfo(first.name(), first.secret(), true, true), List.of()),
                    AccessKeys.FIRST_USER);
        }
        migrated.forEach(user -> configure(user, AccessKeys.MIGRATE));
    }

    /** The number of users whose secrets are not yet encrypted with the key in {@code userKeyFile}. */
    int countWithOtherKey() {
        return keys.isSwitching() ? table.rows().size() : table.withOtherKey().size();
    }

    /** Blocks. */
    void reloadKeys() {
        if (keys.reload()) {
            table.useKeys(keys.cipher());
        }
    }

    private void configure(UserDetails details, ConfigKey<?> source) {
        StoredUser user = newUser(
                        details.user(), Objects.requireNonNull(details.user().password()))
                .plus(details.entries());
        configured.putIfAbsent(user.name(), new UserTable.Row(user, user.toAccount(source.name(), keyFile()), false));
    }

    /** Keeps the configured users from signing and from being stored, for a reason; null ends that. */
    void withhold(@Nullable String reason) {
        withheld = reason;
    }

    /** Why the configured users do not apply; null if they do, or are stored. */
    @Nullable
    String withheld() {
        return withheld != null && lacksConfigured() ? withheld : null;
    }

    boolean lacksConfigured() {
        return configured.keySet().stream().anyMatch(name -> table.find(name) == null);
    }

    /** Replaces the configured users. One that the cluster lacks is stored as disabled, or the next startup would create it. */
    void startWith(List<StoredUser> users) {
        Map<String, UserTable.Row> rows = new LinkedHashMap<>();
        Stream<StoredUser> disabled = configured.keySet().stream()
                .map(name -> newUser(
                        new UserInfo(name, null, false, false),
                        UUID.randomUUID().toString()));
        Stream.concat(disabled, users.stream())
                .forEach(user -> rows.put(
                        user.name(),
                        new UserTable.Row(user, user.toAccount(AccessKeys.FIRST_USER.name(), keyFile()), false)));
        fromCluster = rows;
        withheld = null;
    }

    /** Once the table has users, it alone says whether another super user still exists. */
    private void dropCopiedSuperUsers() {
        Map<String, UserTable.Row> copied = fromCluster;
        if (copied != null && copied.size() > configured.size() && !table.rows().isEmpty()) {
            Map<String, UserTable.Row> rest = new LinkedHashMap<>(copied);
            rest.keySet().retainAll(configured.keySet());
            fromCluster = rest;
        }
    }

    /** Whether users from the cluster wait to be stored. */
    boolean hasUnstoredCopies() {
        return fromCluster != null && table.rows().isEmpty();
    }

    private Map<String, UserTable.Row> initial() {
        dropCopiedSuperUsers();
        return withheld != null ? Map.of() : Objects.requireNonNullElse(fromCluster, configured);
    }

    StoredUser newUser(UserInfo user, String secret) {
        return new StoredUser(
                user.name(), user.isSuper(), user.isEnabled(), seal(user.name(), secret), null, 0, List.of());
    }

    StoredSecret seal(String user, String secret) {
        return StoredSecret.of(user, secret, keyFile());
    }

    @Nullable
    SecretCipher keyFile() {
        return keys.cipher();
    }

    UserTable table() {
        return table;
    }

    Credentials credentials() {
        return credentials.get();
    }

    void setPlain(List<UserDetails> accounts) {
        plain = accounts.stream().collect(Collectors.toUnmodifiableMap(UserDetails::name, Account::of));
    }

    @Nullable
    Account find(String name) {
        Account account = inFiles(name);
        UserTable.Row row = account == null ? user(name) : null;
        return row == null ? account : row.account();
    }

    /** The credential or ACL 1.0 account of a name, which hides a user of that name. */
    @Nullable
    Account inFiles(String name) {
        Credentials.Entry credential = credentials.get().find(name);
        return credential == null ? plain.get(name) : Account.of(credential);
    }

    /** A user that requests can change. */
    UserTable.@Nullable Row user(String name) {
        UserTable.Row stored = table.find(name);
        return stored == null ? initial().get(name) : stored;
    }

    /** The users that requests can change, in no order. */
    Stream<UserTable.Row> users() {
        return Stream.concat(table.rows().stream(), unstored());
    }

    Stream<UserTable.Row> unstored() {
        return initial().values().stream().filter(row -> table.find(row.user().name()) == null);
    }

    /** A user as the configuration creates it; null if it creates none of that name. */
    @Nullable
    StoredUser configured(String name) {
        UserTable.Row row = initial().get(name);
        return row == null ? null : row.user();
    }

    /** The key that would create a user again; null if there is none. */
    @Nullable
    String configuredBy(String name) {
        UserTable.Row row = configured.get(name);
        return row == null ? null : row.account().source();
    }

    /** The accounts in files whose names no user has. */
    Stream<Account> others() {
        return Stream.concat(
                        credentials.get().all().stream().map(Account::of),
                        plain.values().stream()
                                .filter(account -> credentials.get().find(account.name()) == null))
                .filter(account -> user(account.name()) == null);
    }
}
