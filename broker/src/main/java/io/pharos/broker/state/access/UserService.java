package io.pharos.broker.state.access;

import io.pharos.base.Clock;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.remoting.RequestTable;
import io.pharos.server.AccessSetup;
import io.pharos.server.ServerMetrics;
import io.pharos.server.access.Plane;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The replicated users of a broker, and the requests about them. Thread-safe. */
final class UserService {
    private final AccessControl access;
    private final RequiredProtection protection;
    private final UserChanges changes;
    private final UserHandlers handlers;
    private final UserQueries queries;
    private final UserFields fields;

    UserService(AccessControl access, AccessSetup setup, StateLog state, MemoryBudget memory, Clock clock) {
        this.access = access;
        protection = new RequiredProtection(access);
        UserTable table = access.accounts.table();
        changes = new UserChanges(
                access,
                state.changesOf(table),
                memory.open("users", MemoryBudget.Kind.STORED, 1).countBy(table::retainedBytes));
        SecretTransfer transfer = new SecretTransfer(access.accounts, setup.peerCredential());
        fields = new UserFields(access.accounts, changes, transfer, state.changesOf(table));
        handlers = new UserHandlers(access.accounts, changes, transfer, clock);
        queries = new UserQueries(
                access,
                transfer,
                exchange -> setup.rules().admits(Plane.OPERATOR, exchange.connection(), exchange.command()),
                clock);
    }

    UserFields fields() {
        return fields;
    }

    StateComponent component() {
        return access.accounts.table();
    }

    /** {@code admin} may block. */
    void enter(RequestTable.Builder table, Executor admin) {
        handlers.enter(table, admin);
        queries.enter(table, admin);
    }

    RequiredProtection protection() {
        return protection;
    }

    /** Whether the store lacks a user or the protection of the configuration, or has a user with the other key or one to drop. */
    boolean hasUnstoredConfiguration() {
        return protection.toRecord() != null
                || !changes.copiesOfServerCredentials().isEmpty()
                || access.accounts.unstored().findAny().isPresent()
                || !access.accounts.table().withOtherKey().isEmpty();
    }

    /**
     * Why this broker must not serve as a master; null if it may. A new configured user is the way back from a lost key, so
     * that lifts it.
     */
    @Nullable
    String problem() {
        String weaker = protection.problem();
        if (weaker != null) {
            return weaker;
        }
        // A secret in plain text, from before the key file, says nothing about the key.
        List<UserTable.Row> encrypted = access.accounts.table().rows().stream()
                .filter(row -> row.user().secret().encrypted())
                .toList();
        boolean readsNone = !encrypted.isEmpty()
                && encrypted.stream().allMatch(row -> row.account().secret() == null);
        return access.isEnabled()
                        && readsNone
                        && access.accounts.unstored().findAny().isEmpty()
                ? "userKeyFile decrypts no user's secret; give it the file of the group's other replicas"
                : null;
    }

    /** Tries to store what {@link #hasUnstoredConfiguration} has found. Blocks. */
    void storeConfigured() {
        Protection next = protection.toRecord();
        if (next != null) {
            changes.protect(next);
        }
        changes.storeConfigured();
    }

    /** Fails the startup if the key file was forgotten. Another key does not, so that a lost one can be replaced. */
    void requireKeyFile() throws IOException {
        if (access.accounts.keyFile() == null && access.accounts.table().unreadable() > 0) {
            throw new IOException("the users' secrets in this store are encrypted; set userKeyFile to the file that the"
                    + " group's other replicas have");
        }
    }

    /** The users that cannot sign as themselves, because an account in a file has their name. */
    List<String> hiddenUsers() {
        return access.accounts
                .users()
                .map(row -> row.user().name())
                .filter(name -> access.accounts.inFiles(name) != null)
                .sorted()
                .toList();
    }

    Map<String, String> runtimeInfo() {
        String mode = !access.isEnabled()
                ? "off"
                : access.isReportOnly()
                        ? "report-only"
                        : access.evaluator.isAuthorizing() ? "enforced" : "authentication-only";
        return Map.of(
                RuntimeKeys.ACCESS_MODE,
                mode,
                "pharosRequiredProtection",
                access.accounts.table().protection().name(),
                RuntimeKeys.UNREADABLE_SECRETS,
                Long.toString(access.accounts.table().unreadable()));
    }

    void show(ServerMetrics metrics) {
        access.denials.show(metrics);
        metrics.gauge(
                "pharos_users",
                "Stored users.",
                () -> access.accounts.table().rows().size());
        metrics.gauge(
                "pharos_users_with_other_key",
                "Stored users whose secrets only otherUserKeyFile decrypts.",
                access.accounts::countWithOtherKey);
        metrics.gauge(
                "pharos_access_enforced",
                "1 while requests without a valid signature are denied.",
                () -> access.isEnabled() && !access.isReportOnly() ? 1 : 0);
    }
}
