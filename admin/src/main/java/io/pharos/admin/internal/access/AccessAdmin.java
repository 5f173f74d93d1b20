package io.pharos.admin.internal.access;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.CheckAccess;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.ListDenials;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Manages users and their entries on all broker groups of a scope. No result has a secret. */
public final class AccessAdmin {
    private static final int SECRET_BYTES = 24;
    private static final int MAX_NAMES = 10;

    private final AdminClient client;

    /**
     * A user as some groups have it. A user on which groups differ has several of these.
     *
     * @param source {@code stored}, or the setting that brings it
     * @param previousSecretUntil the end of a rotation's overlap; null if there is none
     */
    public record User(
            String name,
            boolean superUser,
            boolean enabled,
            String source,
            @Nullable Instant previousSecretUntil,
            List<Entry> entries,
            List<String> brokers) {}

    /** An {@link AclEntry} in words. */
    public record Entry(String policy, String resource, List<String> actions, List<String> sourceIps, String decision) {
        static Entry of(AclEntry entry) {
            return new Entry(
                    entry.policy().toString(),
                    entry.resource().toString(),
                    entry.actions().stream().map(AclAction::toString).toList(),
                    entry.sourceIps(),
                    entry.decision());
        }
    }

    /** The decision of one group. */
    public record Decision(String broker, boolean allowed, String reason) {}

    /** Requests that were denied alike, on all replicas together. {@code served} is true for report-only mode. */
    public record Denial(
            String user,
            String host,
            String actions,
            String resource,
            String reason,
            boolean served,
            long count,
            Instant last) {}

    public AccessAdmin(AdminClient client) {
        this.client = client;
    }

    /** A random secret of 32 characters. */
    public static String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    /** By name. */
    public Partial<List<User>> users(Scope scope) {
        return Survey.of(client, scope, broker -> BrokerUsers.of(broker).list()).map(byBroker -> {
            Map<List<Object>, User> merged = new LinkedHashMap<>();
            byBroker.forEach((broker, users) -> users.forEach(details -> {
                User user = view(details, List.of(broker.name()));
                merged.merge(
                        List.of(user.name, user.superUser, user.enabled, user.source, Set.copyOf(user.entries)),
                        user,
                        (first, next) -> view(
                                details,
                                Stream.concat(first.brokers.stream(), next.brokers.stream())
                                        .toList()));
            }));
            return merged.values().stream()
                    .sorted(Comparator.comparing(User::name))
                    .toList();
        });
    }

    private static User view(UserDetails details, List<String> brokers) {
        long until = details.previousSecretUntil();
        return new User(
                details.name(),
                details.user().isSuper(),
                details.user().isEnabled(),
                details.source(),
                until == 0 ? null : Instant.ofEpochMilli(until),
                details.entries().stream().map(Entry::of).toList(),
                brokers);
    }

    /** Succeeds too where the user exists with this secret, so that it can be repeated after a partial failure. */
    public List<Outcome> create(Scope scope, String name, String secret, boolean superUser) {
        UserDetails user = new UserDetails(new UserInfo(name, secret, superUser, true), List.of());
        return onAll(
                scope,
                List.of(user),
                broker -> Step.of(() -> switch (BrokerUsers.of(broker).add(user)) {
                            case CREATED -> "created";
                            case UNCHANGED -> "exists already";
                            case DIFFERENT ->
                                throw AdminException.rejected(
                                        "user " + name + " exists with another secret or with rights; see"
                                                + " 'pharos user rotate' and 'pharos user update'");
                        })
                        .verifiedBy(() -> find(broker, name).isPresent()));
    }

    /** A null argument leaves that setting as it is. */
    public List<Outcome> update(Scope scope, String name, @Nullable Boolean superUser, @Nullable Boolean enabled) {
        Request request = UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo(name, null, superUser, enabled));
        return change(
                select(scope),
                name,
                (broker, ref) -> Step.call(broker, request, "updated")
                        .verifiedBy(() -> find(broker, name)
                                .filter(user -> (superUser == null || superUser == user.isSuper())
                                        && (enabled == null || enabled == user.isEnabled()))
                                .isPresent()));
    }

    /** The previous secret stays valid for the overlap. */
    public List<Outcome> rotate(Scope scope, String name, String secret, Duration overlap) {
        return change(
                select(scope),
                name,
                (broker, ref) -> Step.call(broker, new RotateSecret(name, secret, overlap.toMillis()), "secret set"));
    }

    public List<Outcome> delete(Scope scope, String name) {
        Survey<Boolean> found =
                Survey.of(client, scope, broker -> find(broker, name).isPresent());
        ResumableChange deletion = ResumableChange.of(found, NoteKeys.of(CatalogKind.USER, name));
        if (!found.value().containsValue(true) && !deletion.isUnfinished()) {
            found.requireComplete();
            throw AdminException.notFound(
                    "user", name, List.of(), "see 'pharos user list'; accounts in files are removed there");
        }
        return deletion.run(() -> change(
                found,
                name,
                (broker, exists) -> Step.call(
                                broker,
                                UserRequest.of(UserRequest.Kind.DELETE, name),
                                exists ? "deleted" : "does not exist")
                        .verifiedBy(() -> find(broker, name).isEmpty())));
    }

    /** An entry adds its actions to an existing one with the same decision and addresses, and replaces any other. */
    public List<Outcome> put(Scope scope, String user, List<AclEntry> entries) {
        return change(
                select(scope),
                grantOf(user, entries),
                (broker, ref) -> Step.of(() -> {
                            if (entries.stream().anyMatch(entry -> !entry.allow())
                                    && find(broker, user)
                                            .filter(UserInfo::isSuper)
                                            .isPresent()) {
                                throw AdminException.rejected(
                                        user
                                                + " is a super user, whom no entry restricts; first run 'pharos user update --normal'");
                            }
                            List<AclEntry> existing = BrokerUsers.of(broker).entries(user);
                            List<AclEntry> merged = new ArrayList<>();
                            List<String> details = new ArrayList<>();
                            for (AclEntry entry : entries) {
                                AclEntry old = find(existing, entry.policy(), entry.resource());
                                boolean adds = old != null && addsTo(old, entry);
                                AclEntry next = old != null && adds ? union(old, entry) : entry;
                                merged.add(next);
                                details.add(next + (old == null || adds ? "" : ", instead of " + old));
                            }
                            broker.call(new PutAcl(false, new Acl(user, merged)));
                            return String.join("; ", details);
                        })
                        .verifiedBy(() -> hasAll(BrokerUsers.of(broker).entries(user), entries)));
    }

    /** Each group gets the whole entry that results there, so the catalog needs to know what the command adds. */
    private static Sharing grantOf(String user, List<AclEntry> entries) {
        List<String> added = entries.stream()
                .map(entry -> entry.actions().stream()
                        .map(AclAction::toString)
                        .collect(Collectors.joining(",", ChangeTag.ADDS, "")))
                .distinct()
                .toList();
        return Sharing.of(CatalogKind.USER).about(user).setting(added.size() == 1 ? added : List.of());
    }

    /** The entries that {@link #put} would replace on any group. */
    public List<AclEntry> replacedBy(Scope scope, String user, List<AclEntry> entries) {
        return Survey.of(client, scope, broker -> BrokerUsers.of(broker).entries(user)).value().values().stream()
                .flatMap(existing -> entries.stream()
                        .flatMap(entry -> Stream.ofNullable(find(existing, entry.policy(), entry.resource()))
                                .filter(old -> !addsTo(old, entry))))
                .distinct()
                .toList();
    }

    private static boolean addsTo(AclEntry old, AclEntry added) {
        return old.allow() == added.allow() && Set.copyOf(old.sourceIps()).equals(Set.copyOf(added.sourceIps()));
    }

    private static boolean hasAll(List<AclEntry> stored, List<AclEntry> entries) {
        return entries.stream()
                .allMatch(entry -> Stream.ofNullable(find(stored, entry.policy(), entry.resource()))
                        .anyMatch(found -> found.allow() == entry.allow()));
    }

    private static AclEntry union(AclEntry old, AclEntry added) {
        Set<AclAction> actions = new HashSet<>(old.actions());
        actions.addAll(added.actions());
        return new AclEntry(old.policy(), old.resource(), actions, old.sourceIps(), old.allow());
    }

    private static Optional<UserInfo> find(BrokerClient broker, String user) {
        return broker.read(
                UserRequest.of(UserRequest.Kind.GET, user),
                body -> body.hasRemaining() ? Optional.of(UserInfo.decode(body)) : Optional.empty());
    }

    private static @Nullable AclEntry find(List<AclEntry> entries, AclEntry.Policy policy, AclResource resource) {
        return entries.stream()
                .filter(entry -> entry.policy() == policy && entry.resource().equals(resource))
                .findFirst()
                .orElse(null);
    }

    /** Removes a user's entry for a resource. Throws if no group has it, because a wider entry would go on allowing. */
    public List<Outcome> revoke(Scope scope, String user, AclEntry.Policy policy, AclResource resource) {
        Survey<Optional<AclEntry>> found = Survey.of(
                client,
                scope,
                broker -> Optional.ofNullable(find(BrokerUsers.of(broker).entries(user), policy, resource)));
        ResumableChange revocation =
                ResumableChange.of(found, NoteKeys.of(CatalogKind.USER, user, List.of(user, policy, resource)));
        if (found.value().values().stream().allMatch(Optional::isEmpty) && !revocation.isUnfinished()) {
            found.requireComplete();
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND,
                    user + " has no " + policy.toString().toLowerCase(Locale.ROOT) + " entry for " + resource
                            + "; see 'pharos acl list', or restrict a wider entry with 'pharos acl deny'");
        }
        return revocation.run(() -> change(
                found,
                user,
                (broker, entry) -> Step.call(
                                broker,
                                new DeleteAcl(user, policy, resource),
                                entry.map(removed -> "removed " + removed).orElse("had no such entry"))
                        .verifiedBy(() -> find(BrokerUsers.of(broker).entries(user), policy, resource) == null)));
    }

    public Partial<List<Decision>> check(Scope scope, CheckAccess question) {
        return Survey.of(
                        client,
                        scope,
                        broker -> AdminClient.decode(
                                broker.name(), broker.call(question).ext(), CheckAccess.Answer::from))
                .map(answers -> answers.entrySet().stream()
                        .map(answer -> new Decision(
                                answer.getKey().name(),
                                answer.getValue().allowed(),
                                answer.getValue().reason()))
                        .toList());
    }

    /** The most recent first. Slaves are asked too, because they serve consumers and relay sends. */
    public Partial<List<Denial>> denials(Scope scope) {
        Survey<BrokerRef> groups = Survey.of(client, scope, BrokerClient::ref);
        List<String> replicas = groups.value().values().stream()
                .flatMap(group -> Stream.concat(Stream.ofNullable(group.master()), group.slaves().stream()))
                .toList();
        return client.gather(replicas, address -> client.read(address, new ListDenials(), ListDenials::decode))
                .plus(groups.failures())
                .map(byReplica -> {
                    Map<List<Object>, Denial> merged = new HashMap<>();
                    byReplica.values().stream()
                            .flatMap(List::stream)
                            .forEach(each -> merged.merge(
                                    List.of(each.user(), each.host(), each.actions(), each.resource(), each.served()),
                                    new Denial(
                                            each.user(),
                                            each.host(),
                                            each.actions(),
                                            each.resource(),
                                            each.reason(),
                                            each.served(),
                                            each.count(),
                                            Instant.ofEpochMilli(each.lastMillis())),
                                    AccessAdmin::sum));
                    return merged.values().stream()
                            .sorted(Comparator.comparing(Denial::last).reversed())
                            .toList();
                });
    }

    private static Denial sum(Denial one, Denial other) {
        Denial last = one.last.isAfter(other.last) ? one : other;
        return new Denial(
                last.user,
                last.host,
                last.actions,
                last.resource,
                last.reason,
                last.served,
                one.count + other.count,
                last.last);
    }

    /** Creates the users that a group lacks. It fails for users that exist otherwise, and leaves those as they are. */
    public List<Outcome> addAll(Scope scope, List<UserDetails> users, boolean replacesConfigured) {
        return onAll(
                scope,
                users,
                broker -> Step.of(() -> {
                            Map<BrokerUsers.Added, List<String>> results =
                                    addAll(BrokerUsers.of(broker), users, replacesConfigured);
                            String done = results.getOrDefault(BrokerUsers.Added.CREATED, List.of())
                                            .size() + " created, "
                                    + results.getOrDefault(BrokerUsers.Added.UNCHANGED, List.of())
                                            .size() + " unchanged";
                            List<String> different = results.get(BrokerUsers.Added.DIFFERENT);
                            if (different != null) {
                                throw AdminException.rejected(
                                        done + "; these keep their own secrets and rights, delete them to import them: "
                                                + Examples.of(different, MAX_NAMES));
                            }
                            return done;
                        })
                        .verifiedBy(() -> BrokerUsers.of(broker).hasAll(users)));
    }

    /** The names of the users by outcome. See {@link AddUser} for {@code replacesConfigured}. */
    public static Map<BrokerUsers.Added, List<String>> addAll(
            BrokerUsers target, List<UserDetails> users, boolean replacesConfigured) {
        Map<BrokerUsers.Added, List<String>> results = new EnumMap<>(BrokerUsers.Added.class);
        target.withoutOwnCredentials(users)
                .forEach(user -> results.computeIfAbsent(
                                target.add(new AddUser(user, replacesConfigured)), first -> new ArrayList<>())
                        .add(user.name()));
        return results;
    }

    private Survey<BrokerRef> select(Scope scope) {
        Survey<BrokerRef> groups = Survey.of(client, scope, BrokerClient::ref);
        groups.requireOneCluster();
        return groups;
    }

    /** A creation replaces no user. If a group may refuse it for that reason, it must not get it from another group either. */
    private List<Outcome> onAll(Scope scope, List<UserDetails> users, Function<BrokerClient, Step> creation) {
        Survey<BrokerRef> groups = select(scope);
        Set<String> names = users.stream().map(UserDetails::name).collect(Collectors.toSet());
        boolean mayConflict = groups.value().size() > 1
                && client.gather(
                                groups.value().keySet(),
                                broker -> users.size() == 1
                                        ? find(broker, users.get(0).name()).isPresent()
                                        : BrokerUsers.of(broker).list().stream()
                                                .anyMatch(user ->
                                                        BrokerUsers.isUser(user) && names.contains(user.name())))
                        .value()
                        .containsValue(true);
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE, groups, (broker, ref) -> creation.apply(broker))
                .sharing(mayConflict ? null : Sharing.of(CatalogKind.USER).in(ChangeTag.Mode.CREATE)));
    }

    /** Even a grant can take a right away, because it may replace an entry or hide a wider one. */
    private static <T> List<Outcome> change(Survey<T> groups, String user, BiFunction<BrokerClient, T, Step> step) {
        return change(groups, Sharing.of(CatalogKind.USER).about(user), step);
    }

    private static <T> List<Outcome> change(Survey<T> groups, Sharing shared, BiFunction<BrokerClient, T, Step> step) {
        return ChangeExecutor.run(
                ChangePlan.of(ChangePlan.Kind.REVOKING, groups, step).sharing(shared));
    }
}
