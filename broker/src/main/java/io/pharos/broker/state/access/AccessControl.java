package io.pharos.broker.state.access;

import io.pharos.base.Clock;
import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.request.AccessGuard;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.CatalogConnection;
import io.pharos.broker.core.request.Resource;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.server.access.Credentials;
import io.pharos.server.access.Plane;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides on requests by remoting, by gRPC and from other replicas. Thread-safe; never blocks. */
public final class AccessControl implements AccessGuard {
    private static final Set<Plane> CLIENT = Set.of(Plane.CLIENT);
    private static final Set<Plane> CLIENT_AND_OPERATOR = Set.of(Plane.CLIENT, Plane.OPERATOR);

    final Accounts accounts;
    final Authenticator authenticator;
    final Evaluator evaluator;
    final Needs needs;
    final Denials denials;
    final Grants grants;

    private final Supplier<BrokerConfig> config;
    private final Clock clock;
    private final boolean enabled;
    private final @Nullable PlainAclFiles plainFiles;
    private final boolean bypassing;
    private final ExtensionPoint<KnownGroups> groups = new ExtensionPoint<>(KnownGroups.class);
    private final ExtensionPoint<NewReplica> replica = new ExtensionPoint<>(NewReplica.class);

    /**
     * Reads the key file and the ACL 1.0 files.
     *
     * @param credentials of the servers' own configuration; null for none
     * @param background checks waiting requests again after a change
     * @throws IOException with the file, the cause and the remedy
     */
    public AccessControl(
            Supplier<BrokerConfig> config,
            @Nullable Supplier<Credentials> credentials,
            Executor background,
            Clock clock)
            throws IOException {
        this.config = config;
        this.clock = clock;
        BrokerConfig start = config.get();
        enabled = AccessKeys.authenticates(start);
        grants = new Grants(background);
        plainFiles = AccessKeys.usesPlainAcl(start) ? PlainAclFiles.open(start) : null;
        bypassing = start.get(AccessKeys.ADDRESS_BYPASS);
        boolean migrates = start.get(AccessKeys.MIGRATE) && start.get(ServerKeys.AUTHENTICATION);
        accounts = new Accounts(
                start,
                credentials == null ? () -> Credentials.NONE : credentials,
                migrates ? PlainAclFiles.toMigrate(start) : List.of(),
                grants::changed);
        if (plainFiles != null) {
            accounts.setPlain(plainFiles.current().users());
        }
        authenticator = new Authenticator(accounts, clock);
        // ACL 1.0 always checks rights, so it does for the users beside its accounts too.
        evaluator = new Evaluator(
                start.get(AccessKeys.AUTHORIZATION) || !start.get(ServerKeys.AUTHENTICATION),
                start.get(BrokerKeys.MSG_TRACE_TOPIC_NAME),
                start.identity().cluster());
        needs = new Needs(
                start.identity().cluster(),
                name -> groups.orElse(KnownGroups.NONE).contains(name));
        denials = new Denials(clock);
    }

    /** Whether requests must be signed, or would have to be without report-only mode. */
    public boolean isEnabled() {
        return enabled;
    }

    /** The guard for handlers, which costs nothing while access control is off. */
    public AccessGuard guard() {
        return enabled ? this : AccessGuard.OPEN;
    }

    /** The points for what the checks need from later features. */
    public List<ExtensionPoint<?>> extensionPoints() {
        return List.of(groups, replica);
    }

    /** Whether the operator has allowed settings that are weaker than those that the store has recorded. */
    public boolean allowsWeakerAccess() {
        return config.get().get(AccessKeys.ALLOW_WEAKER);
    }

    boolean isReportOnly() {
        return config.get().get(AccessKeys.REPORT_ONLY);
    }

    /** Reloads changed files, and ends what an expired or removed secret allowed. Blocks. */
    public void refresh() {
        if (plainFiles != null && plainFiles.reload()) {
            accounts.setPlain(plainFiles.current().users());
        }
        accounts.reloadKeys();
        grants.changed();
    }

    /** The secrets with which a name may sign now. */
    public List<Credential> secretsOf(String name) {
        Account account = enabled || accounts.credentials().find(name) != null ? accounts.find(name) : null;
        return account == null ? List.of() : account.secrets(clock);
    }

    /** The user that has signed a request, for the planes that require a signature. Null if there is none. */
    public Credentials.@Nullable Entry signer(Connection connection, Command command) {
        if (!enabled) {
            return null;
        }
        Authenticator.Result result = authenticator.authenticate(connection, command);
        Account account = result.account();
        if (account == null || result.secret() == null) {
            return null;
        }
        boolean operates = account.isSuper() || (!isReportOnly() && !evaluator.isUnrestricted(account, Plane.OPERATOR));
        return new Credentials.Entry(result.secret(), operates ? CLIENT_AND_OPERATOR : CLIENT, Set.of());
    }

    /** Refuses a gRPC call without a valid signature, before its request is read. */
    public void authenticate(Connection client, Command command) {
        if (enabled && !isReportOnly()) {
            Denial denial = authenticator.authenticate(client, command).denial();
            if (denial != null && !isBypassed(client, command)) {
                throw refuse(denial, client);
            }
        }
    }

    /** Whether an address list of an ACL 1.0 file exempts a request from all checks. */
    boolean isBypassed(Connection connection, Command command) {
        return bypassing
                && plainFiles != null
                && plainFiles.current().bypasses(Authenticator.claimedName(connection, command), connection);
    }

    /** The account that the gate has verified; null if there is none. */
    @Nullable
    Account accountOf(Exchange exchange) {
        String name = exchange.credential();
        return name == null ? null : accounts.find(name);
    }

    /** Records a denial, and returns the exception to throw. */
    RequestFailed refuse(Denial denial, Connection connection) {
        String withheld = accounts.withheld();
        if (withheld != null && !denial.user().isEmpty() && accounts.find(denial.user()) == null) {
            return new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, withheld, PeerUsers.NO_USERS_FIELD);
        }
        if (!denial.user().isEmpty()
                && replica.orElse(NewReplica.NEVER).isEmpty()
                && accounts.find(denial.user()) == null) {
            // Clients give up after a denial, and try again after this.
            return new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "this replica has not copied its group's users yet; send the request again, or to another replica");
        }
        denials.add(denial, connection, false);
        return denial.toRefusal(connection);
    }

    /** Throws unless the sender has all the rights, or report-only mode serves it anyway. */
    void require(Exchange exchange, Plane plane, List<Need> needed) {
        Account account = accountOf(exchange);
        Connection connection = exchange.connection();
        Denial denial = account == null
                ? unauthenticated(exchange, needed.isEmpty() ? null : needed.get(0))
                : evaluator.deny(account, needed, plane, connection);
        if (denial != null && !isBypassed(connection, exchange.command())) {
            enforce(denial, connection);
        }
    }

    void enforce(Denial denial, Connection connection) {
        if (!isReportOnly()) {
            throw refuse(denial, connection);
        }
        denials.add(denial, connection, true);
    }

    /** Why a request has reached a stage without a user. */
    Denial unauthenticated(Exchange exchange, @Nullable Need need) {
        Denial cause = Objects.requireNonNullElseGet(
                authenticator
                        .authenticate(exchange.connection(), exchange.command())
                        .denial(),
                () -> Denial.unauthenticated(
                        "", "check signature failed, because the user was being changed. Try again."));
        return new Denial(cause.cause(), cause.user(), need, cause.reason());
    }

    /** The permission of an authorized request, which lasts as long as its sender keeps the secret and the rights. */
    Grant grant(Exchange exchange, List<Need> needed) {
        Account account = accountOf(exchange);
        return new Grant(
                this,
                exchange.connection(),
                account == null ? null : authenticator.secretOf(account, exchange),
                Authenticator.claimedName(exchange.connection(), exchange.command()),
                needed);
    }

    /** Why the holder of a secret may no longer do something; null if it may. Records nothing. */
    @Nullable
    Denial recheck(Connection connection, @Nullable Credential secret, @Nullable String claimed, List<Need> needed) {
        if (isReportOnly()
                || (bypassing && plainFiles != null && plainFiles.current().bypasses(claimed, connection))) {
            return null;
        }
        Account account = secret == null ? null : accounts.find(secret.accessKey());
        if (account == null || secret == null || !authenticator.isValid(account, secret)) {
            String name = Objects.requireNonNullElse(claimed, "");
            return Denial.unauthenticated(
                    name, Acl.subjectOf(Quoted.bounded(name)) + " was deleted or disabled, or its secret has changed.");
        }
        return evaluator.deny(account, needed, Plane.CLIENT, connection);
    }

    private List<Need> needsOf(Action action, List<Resource> resources) {
        Set<AclAction> actions = Needs.actions(action, Set.of());
        return needs.of(resources, actions, actions);
    }

    @Override
    public void require(Exchange exchange, Action action, Resource resource) {
        if (!CatalogConnection.isSenderOf(exchange)) {
            require(exchange, Plane.CLIENT, needsOf(action, List.of(resource)));
        }
    }

    @Override
    public BooleanSupplier watch(Exchange exchange, Action action, List<Resource> resources) {
        Grant grant = grant(exchange, needsOf(action, resources));
        // A whitelisted request has passed without the rights.
        return grant.denial() == null ? () -> grant.denial() == null : () -> true;
    }

    @Override
    public boolean allows(Connection client, Action action, Resource resource) {
        List<Need> needed = needsOf(action, List.of(resource));
        if (client instanceof VerifiedConnection verified) {
            return recheck(client, verified.credential(), verified.claimedAccessKey(), needed) == null;
        }
        Grant heartbeat = grants.ofClient(client);
        return (heartbeat == null ? recheck(client, null, null, needed) : heartbeat.denialOf(needed)) == null;
    }

    @Override
    public boolean haveOneUser(List<Connection> clients) {
        return isReportOnly()
                || clients.stream()
                                .map(grants::ofClient)
                                .filter(Objects::nonNull)
                                .map(Grant::user)
                                .distinct()
                                .count()
                        <= 1;
    }
}
