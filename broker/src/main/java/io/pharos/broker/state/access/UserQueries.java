package io.pharos.broker.state.access;

import io.pharos.base.Clock;
import io.pharos.broker.core.request.RelayedConnection;
import io.pharos.broker.core.request.Resource;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.AuthorizeChange;
import io.pharos.protocol.internal.access.CheckAccess;
import io.pharos.protocol.internal.access.GetAcl;
import io.pharos.protocol.internal.access.ListAcls;
import io.pharos.protocol.internal.access.ListDenials;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.namesrv.DeleteTopic;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.access.Plane;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests that show users, their entries and decisions. Only a server's credential can get a secret. */
final class UserQueries {
    private static final int PAGE_USERS = 1_000;
    private static final int PAGE_ENTRIES = 10_000;

    private final AccessControl access;
    private final Accounts accounts;
    private final SecretTransfer transfer;
    private final Predicate<Exchange> isOperator;
    private final Clock clock;

    UserQueries(AccessControl access, SecretTransfer transfer, Predicate<Exchange> isOperator, Clock clock) {
        this.isOperator = isOperator;
        this.access = access;
        this.transfer = transfer;
        this.clock = clock;
        accounts = access.accounts;
    }

    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, UserRequest.GET, Handler.answering((request, exchange) -> user(request.name(), exchange)))
                .on(admin, UserRequest.LIST, Handler.answering((request, exchange) -> users(request.name())))
                .on(admin, GetAcl.SPEC, Handler.answering((request, exchange) -> acl(request.user())))
                .on(admin, ListAcls.SPEC, Handler.answering((request, exchange) -> acls(request)))
                .on(admin, ListUsers.SPEC, Handler.answering(this::page))
                .on(admin, CheckAccess.SPEC, Handler.answering(this::check))
                .onEventLoop(AuthorizeChange.SPEC, Handler.answering(this::authorize))
                .on(
                        admin,
                        ListDenials.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(ListDenials.encode(access.denials.list()))));
    }

    private static UserInfo info(Account account) {
        return new UserInfo(account.name(), null, account.isSuper(), account.enabled());
    }

    private Stream<Account> sortedUsers() {
        return accounts.users().map(UserTable.Row::account).sorted(Comparator.comparing(Account::name));
    }

    /** Apache RocketMQ's proxy verifies signatures itself, with the secret in this response. */
    private Reply user(String name, Exchange exchange) {
        UserTable.Row row = accounts.user(name);
        if (row == null) {
            return Reply.OK;
        }
        Account caller = access.isEnabled() ? access.accountOf(exchange) : null;
        StoredUser user = row.user();
        String secret = caller != null && caller.kind() == Account.Kind.SERVER
                ? user.secret().reveal(name, accounts.keyFile())
                : null;
        return Reply.ok(new UserInfo(name, secret, user.superUser(), user.enabled()).encode());
    }

    private Reply users(String filter) {
        List<UserInfo> found = sortedUsers()
                .filter(user -> user.name().contains(filter))
                .map(UserQueries::info)
                .toList();
        return found.isEmpty() ? Reply.OK : Reply.ok(UserInfo.encodeAll(found));
    }

    private Reply acl(String name) {
        UserTable.Row row = accounts.user(name);
        if (row == null) {
            throw UserChanges.notFound(name);
        }
        List<AclEntry> entries = row.user().entries();
        return entries.isEmpty() ? Reply.OK : Reply.ok(new Acl(name, entries).encode());
    }

    private Reply acls(ListAcls request) {
        List<Acl> found = sortedUsers()
                .filter(user -> Acl.subjectOf(user.name()).contains(request.subjectFilter()))
                .map(user -> new Acl(
                        user.name(),
                        user.rights().entries().stream()
                                .filter(entry -> entry.resource().toString().contains(request.resourceFilter()))
                                .toList()))
                .filter(acl -> !acl.entries().isEmpty())
                .toList();
        return found.isEmpty() ? Reply.OK : Reply.ok(Acl.encodeAll(found));
    }

    private Reply page(ListUsers request, Exchange exchange) {
        Account caller = access.accountOf(exchange);
        boolean trusted = access.isEnabled() ? caller != null && caller.isSuper() : isOperator.test(exchange);
        if (request.sealed() && !trusted) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, "only a super user may copy users with their secrets");
        }
        List<Account> next = Stream.concat(accounts.users().map(UserTable.Row::account), accounts.others())
                .filter(account -> account.name().compareTo(request.after()) > 0)
                .sorted(Comparator.comparing(Account::name))
                .limit(PAGE_USERS)
                .toList();
        // A user who saw the check of its own secret could guess the server's secret without being noticed.
        SecretCipher cipher = trusted ? transfer.cipher() : null;
        List<UserDetails> page = new ArrayList<>();
        for (int i = 0, entries = 0; i < next.size() && entries < PAGE_ENTRIES; i++) {
            page.add(details(next.get(i), request.sealed(), cipher));
            entries += next.get(i).rights().entries().size();
        }
        return Reply.ok(UserDetails.encodeAll(page));
    }

    private UserDetails details(Account account, boolean sealed, @Nullable SecretCipher cipher) {
        UserTable.Row row = accounts.user(account.name());
        Credential secret = row == null ? null : account.secret();
        return new UserDetails(
                info(account),
                account.rights().entries(),
                account.source(),
                account.secrets(clock).size() > 1 ? account.previousUntil() : 0,
                cipher == null || secret == null ? null : cipher.check(secret),
                sealed && row != null ? transfer.seal(row.user(), cipher) : null);
    }

    private @Nullable Denial deny(AuthorizeChange request, Account account, Connection operator) {
        String topic = request.topic();
        if (topic != null && request.signed().command().code() == DeleteTopic.SPEC.code()) {
            return deny(account, Resource.topic(topic), Set.of(AclAction.DELETE), operator);
        }
        boolean notesOwnChange = topic != null
                && deny(account, Resource.topic(topic), Set.of(AclAction.CREATE, AclAction.DELETE), operator) == null;
        return notesOwnChange ? null : deny(account, Resource.CLUSTER, Set.of(AclAction.UPDATE), operator);
    }

    private @Nullable Denial deny(Account account, Resource resource, Set<AclAction> any, Connection operator) {
        return access.evaluator.deny(account, access.needs.of(List.of(resource), any, any), Plane.OPERATOR, operator);
    }

    /** Report-only mode does not apply, because the name server's own setting asks for the check. */
    private Reply authorize(AuthorizeChange request, Exchange exchange) {
        if (!access.isEnabled()) {
            throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "this broker has no access control");
        }
        Connection operator =
                new RelayedConnection(exchange.connection(), request.signed().peer(), Set.of(), false);
        Authenticator.Result result =
                access.authenticator.authenticate(operator, request.signed().command());
        Account account = result.account();
        Denial denial = account == null ? result.denial() : deny(request, account, operator);
        if (denial != null) {
            RequestFailed refusal = access.refuse(denial, operator);
            if (refusal.code() != ResponseCode.NO_PERMISSION) {
                throw refusal;
            }
            return new Reply(
                    refusal.code(),
                    refusal.remark(),
                    ExtFields.builder().put(AuthorizeChange.DENIED, "true").build(),
                    Command.NO_BODY);
        }
        return Reply.OK;
    }

    private Reply check(CheckAccess request, Exchange exchange) {
        String peer = request.sourceIp() == null ? exchange.connection().peer() : request.sourceIp() + ":0";
        if (!AddressList.isPeer(peer)) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "[" + Quoted.bounded(String.valueOf(request.sourceIp())) + "] is not an IP address");
        }
        if (request.action() == AclAction.ALL) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER, "no request needs All; check one action, such as Pub");
        }
        Account account = accounts.find(request.user());
        if (account == null || !account.enabled()) {
            return Reply.ok(
                    new CheckAccess.Answer(false, account == null ? "the user does not exist" : "the user is disabled")
                            .toExt());
        }
        Set<AclAction> actions = Set.of(request.action());
        AclResource resource = request.resource();
        Need need = resource.type() == AclResource.Type.TOPIC && !resource.prefix()
                ? access.needs
                        .of(List.of(Resource.topic(resource.name())), actions, actions)
                        .get(0)
                : new Need(resource, actions);
        boolean asClient = need.isQuery() || request.action() == AclAction.PUB || request.action() == AclAction.SUB;
        Evaluator.Decision decision = access.evaluator.decide(
                account, need, asClient ? Plane.CLIENT : Plane.OPERATOR, addresses -> addresses.contains(peer));
        String mode = !access.isEnabled()
                ? "; access control is off, so nothing is denied yet"
                : access.isReportOnly() ? "; accessReportOnly is on, so nothing is denied yet" : "";
        return Reply.ok(new CheckAccess.Answer(decision.allowed(), decision.reason() + mode).toExt());
    }
}
