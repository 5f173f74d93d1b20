package io.pharos.app.apply;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.Times;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the changes of users. No step allows more than the state before or after it.
 *
 * @param overlap how long a changed secret stays valid
 * @param caller the user that runs the command; null if it does not sign
 */
record UserPlanner(Duration overlap, @Nullable String caller) {
    List<Change> plan(List<DeclarableState> brokers, Collection<ClusterFile.User> users) {
        List<Change> changes = new ArrayList<>();
        for (ClusterFile.User user : users) {
            for (DeclarableState broker : brokers) {
                UserDetails existing = broker.users().get(user.info().name());
                changes.addAll(existing == null ? List.of(create(broker, user)) : update(broker, existing, user));
            }
        }
        return changes;
    }

    private static Change create(DeclarableState broker, ClusterFile.User user) {
        UserInfo info = user.info();
        if (info.password() == null) {
            throw user.source()
                    .invalid("user " + info.name() + " is new on " + broker.name() + " and needs its secret; give it as"
                            + " {env: VARIABLE} or {file: PATH}, or copy the user with 'pharos broker copy-metadata'");
        }
        String detail = Stream.concat(
                        Stream.of(info.isSuper() ? "super user" : "normal user"),
                        user.entries().stream().map(AclEntry::toString))
                .collect(Collectors.joining("; "));
        return new Change(
                Change.Kind.CREATE, new FileItem(CatalogKind.USER, info.name()), broker.name(), detail, false, () -> {
                    if (BrokerUsers.of(broker.broker()).add(new UserDetails(info, user.entries()))
                            == BrokerUsers.Added.DIFFERENT) {
                        throw AdminException.rejected("somebody else has created the user meanwhile");
                    }
                });
    }

    private List<Change> update(DeclarableState state, UserDetails existing, ClusterFile.User user) {
        BrokerClient broker = state.broker();
        String name = existing.name();
        UserInfo before = existing.user();
        UserInfo after = new UserInfo(
                name,
                null,
                user.info().isSuper(),
                Objects.requireNonNullElse(user.info().enabled(), before.isEnabled()));
        if (name.equals(caller) && ((before.isSuper() && !after.isSuper()) || !after.isEnabled())) {
            throw user.source()
                    .invalid("this would take away the rights of " + name
                            + ", who runs this command; add 'super: true', or run it as another user");
        }
        Map<String, Request> steps = new LinkedHashMap<>();
        String status = Change.difference(status(before), status(after));
        boolean restricts = before.isEnabled() && !after.isEnabled();
        if (restricts) {
            steps.put(status, UserRequest.of(UserRequest.Kind.UPDATE, after));
        }
        addEntrySteps(name, existing.entries(), user.entries(), steps);
        if (!status.isEmpty()) {
            steps.putIfAbsent(status, UserRequest.of(UserRequest.Kind.UPDATE, after));
        }
        String secret = user.info().password();
        if (secret != null && hasAnotherSecret(broker, existing, secret)) {
            steps.put(
                    "new secret, the previous one ends in " + Times.format(overlap.toSeconds()),
                    new RotateSecret(name, secret, overlap.toMillis()));
        } else if (secret != null && overlap.isZero() && existing.previousSecretUntil() != 0) {
            steps.put("the previous secret ends now", new RotateSecret(name, secret, 0));
        }
        List<Change> changes = new ArrayList<>();
        steps.forEach((detail, request) -> changes.add(new Change(
                Change.Kind.UPDATE,
                new FileItem(CatalogKind.USER, name),
                state.name(),
                detail,
                false,
                () -> broker.call(request))));
        return changes;
    }

    private static Map<String, Object> status(UserInfo user) {
        return new TreeMap<>(Map.of("super", user.isSuper(), "enabled", user.isEnabled()));
    }

    /** New entries come first and in one request. Then old ones go, those that deny last. */
    private static void addEntrySteps(
            String user, List<AclEntry> before, List<AclEntry> after, Map<String, Request> steps) {
        Set<AclEntry> unchanged = Set.copyOf(before);
        List<AclEntry> added =
                after.stream().filter(entry -> !unchanged.contains(entry)).toList();
        if (!added.isEmpty()) {
            steps.put(
                    "set " + added.stream().map(AclEntry::toString).collect(Collectors.joining("; ")),
                    new PutAcl(false, new Acl(user, added)));
        }
        Set<String> kept = after.stream().map(UserPlanner::key).collect(Collectors.toSet());
        before.stream()
                .filter(entry -> !kept.contains(key(entry)))
                .sorted(Comparator.comparing(entry -> !entry.allow()))
                .forEach(entry -> steps.put("remove " + entry, new DeleteAcl(user, entry.policy(), entry.resource())));
    }

    private static String key(AclEntry entry) {
        return entry.policy() + " " + entry.resource();
    }

    /** A broker shows no secret, but it compares a request to add an existing user with that user, and changes nothing. */
    private static boolean hasAnotherSecret(BrokerClient broker, UserDetails existing, String secret) {
        UserInfo same = new UserInfo(
                existing.name(),
                secret,
                existing.user().isSuper(),
                existing.user().isEnabled());
        return "different"
                .equals(broker.call(
                                new AddUser(new UserDetails(same, existing.entries())),
                                ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                        .ext()
                        .get(AddUser.EXISTS));
    }
}
