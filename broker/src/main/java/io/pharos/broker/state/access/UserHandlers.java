package io.pharos.broker.state.access;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The requests that change users and their entries. They block. */
final class UserHandlers {
    private final Accounts accounts;
    private final UserChanges changes;
    private final SecretTransfer transfer;
    private final Clock clock;

    UserHandlers(Accounts accounts, UserChanges changes, SecretTransfer transfer, Clock clock) {
        this.accounts = accounts;
        this.changes = changes;
        this.transfer = transfer;
        this.clock = clock;
    }

    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, UserRequest.CREATE, Handler.answering(this::create))
                .on(admin, UserRequest.UPDATE, Handler.answering(this::update))
                .on(admin, UserRequest.DELETE, Handler.answering(this::delete))
                .on(admin, PutAcl.CREATE, Handler.answering(this::putAcl))
                .on(admin, PutAcl.UPDATE, Handler.answering(this::putAcl))
                .on(admin, DeleteAcl.SPEC, Handler.answering(this::deleteAcl))
                .on(admin, AddUser.SPEC, Handler.answering(this::add))
                .on(admin, RotateSecret.SPEC, Handler.answering(this::rotate));
    }

    private Reply create(UserRequest request, Exchange exchange) {
        UserInfo sent = UserInfo.decode(request.body());
        UserInfo user = new UserInfo(request.name(), null, sent.superUser(), sent.enabled());
        changes.change("user created", user.name(), exchange, before -> {
            if (before != null) {
                throw new RequestFailed(
                        ResponseCode.NO_PERMISSION, "The user is existed: change " + before.name() + " with an update");
            }
            return accounts.newUser(user, UserChanges.checkedSecret(sent.password()));
        });
        return Reply.OK;
    }

    /** A new password ends the previous ones at once. */
    private Reply update(UserRequest request, Exchange exchange) {
        UserInfo sent = UserInfo.decode(request.body());
        String change = sent.password() == null ? "user updated" : "user secret set";
        changes.update(change, request.name(), exchange, old -> {
            StoredUser user = new StoredUser(
                    old.name(),
                    Objects.requireNonNullElse(sent.superUser(), old.superUser()),
                    Objects.requireNonNullElse(sent.enabled(), old.enabled()),
                    old.secret(),
                    old.previous(),
                    old.previousUntil(),
                    old.entries());
            return sent.password() == null ? user : user.withSecrets(seal(old.name(), sent.password()), null, 0);
        });
        return Reply.OK;
    }

    private StoredSecret seal(String user, @Nullable String secret) {
        return accounts.seal(user, UserChanges.checkedSecret(secret));
    }

    private @Nullable String reveal(StoredUser user) {
        return user.secret().reveal(user.name(), accounts.keyFile());
    }

    private Reply delete(UserRequest request, Exchange exchange) {
        changes.change("user deleted", request.name(), exchange, before -> null);
        return Reply.OK;
    }

    /** Refuses entries that would be stored without an effect, or not at all. */
    private static void checkEntries(List<AclEntry> entries) {
        Map<List<Object>, AclEntry> seen = new HashMap<>();
        for (AclEntry entry : entries) {
            try {
                AclEntry other = seen.put(List.of(entry.policy(), entry.resource()), entry.requireEffective());
                if (other != null && !other.equals(entry)) {
                    throw new IllegalArgumentException(
                            "a user has one entry for " + entry.resource() + ", and the request has two; send one");
                }
            } catch (IllegalArgumentException invalid) {
                throw new RequestFailed(ResponseCode.INVALID_PARAMETER, String.valueOf(invalid.getMessage()));
            }
        }
    }

    private Reply putAcl(PutAcl request, Exchange exchange) {
        checkEntries(request.acl().entries());
        changes.update(
                "acl",
                request.acl().user(),
                exchange,
                user -> user.plus(request.acl().entries()));
        return Reply.OK;
    }

    private Reply deleteAcl(DeleteAcl request, Exchange exchange) {
        Predicate<AclEntry> stays = entry -> request.resource() != null
                && !(entry.policy() == request.policy() && entry.resource().equals(request.resource()));
        changes.change(
                "acl",
                request.user(),
                exchange,
                user -> user == null
                        ? null
                        : user.withEntries(user.entries().stream().filter(stays).toList()));
        return Reply.OK;
    }

    private Reply rotate(RotateSecret request, Exchange exchange) {
        changes.update("user secret rotated", request.user(), exchange, user -> {
            String current = reveal(user);
            // A repeated request must neither drop the secret that clients still use, nor revive one that has ended.
            StoredSecret previous = request.secret().equals(current)
                    ? clock.wallMillis() < user.previousUntil() ? user.previous() : null
                    : current == null ? null : seal(user.name(), current);
            return user.withSecrets(
                    seal(user.name(), request.secret()),
                    request.overlapMillis() == 0 ? null : previous,
                    clock.wallMillis() + request.overlapMillis());
        });
        return Reply.OK;
    }

    private Reply add(AddUser request, Exchange exchange) {
        UserDetails details = request.details();
        String name = details.name();
        StoredUser user = transfer.open(details);
        AtomicReference<ExtFields> outcome = new AtomicReference<>(ExtFields.EMPTY);
        changes.change("user created", name, exchange, before -> {
            if (before == null || request.replacesAny()) {
                return user;
            }
            boolean same = isSame(before, user);
            StoredUser configured = accounts.configured(name);
            if (!same && request.replacesConfigured() && configured != null && isSame(before, configured)) {
                return user;
            }
            outcome.set(ExtFields.of(AddUser.EXISTS, same ? "same" : "different"));
            return before;
        });
        return Reply.ok(Objects.requireNonNull(outcome.get()));
    }

    private boolean isSame(StoredUser stored, StoredUser other) {
        return stored.superUser() == other.superUser()
                && stored.enabled() == other.enabled()
                && Set.copyOf(stored.entries()).equals(Set.copyOf(other.entries()))
                && Objects.equals(reveal(stored), reveal(other));
    }
}
