package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.catalog.kind.UserChange;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One command's use of the brokers' catalog. It is active if every running group of the cluster follows the catalog.
 * Otherwise, as with Apache RocketMQ, the command reaches only the groups that run. Thread-safe.
 */
public final class ClusterCatalog {
    private final Survey<?> survey;
    private final Roster members;

    /** Empty unless the catalog is active. */
    private final Map<BrokerClient, GetCatalogStatus.Status> masters;

    private final String id;
    private final long stamp;
    private final @Nullable String obstacle;
    private volatile boolean hasRecorded;
    private final AtomicInteger unrecorded = new AtomicInteger();
    private final Set<String> recordedNotes = ConcurrentHashMap.newKeySet();

    private volatile boolean leavesOutAbsent;

    private ClusterCatalog(
            Survey<?> survey, Map<BrokerClient, GetCatalogStatus.Status> masters, @Nullable String obstacle) {
        this.obstacle = obstacle;
        this.survey = survey;
        this.masters = masters;
        members = survey.members();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        id = masters.values().stream()
                .flatMap(status -> status.ids().stream())
                .min(Comparator.naturalOrder())
                .orElseGet(() -> Long.toHexString(random.nextLong()));
        stamp = ChangeTag.stampAt(masters.isEmpty() ? 0 : nextMillis(members, masters), random.nextInt());
    }

    static ClusterCatalog inactive(Survey<?> survey) {
        return new ClusterCatalog(survey, Map.of(), null);
    }

    /** Queries the masters in the survey's scope. A cluster needs no catalog while no server knows of a second group. */
    public static ClusterCatalog of(Survey<?> survey) {
        Roster members = survey.members();
        Scope scope = survey.reach();
        if (scope.cluster() == null) {
            return inactive(survey);
        }
        List<BrokerClient> registered = scope.select(members.brokers()).stream()
                .filter(broker -> broker.ref().master() != null
                        && survey.failures().stream()
                                .noneMatch(failure -> failure.target().equals(broker.name())))
                .toList();
        Partial<Map<BrokerClient, GetCatalogStatus.Status>> responses = query(members, registered, false);
        Map<BrokerClient, GetCatalogStatus.Status> statuses = responses.value();
        // A name server may have lost its roster.
        if (members.isKept()
                && members.groups().size() < 2
                && members.groups().keySet().containsAll(followersIn(statuses))) {
            return inactive(survey);
        }
        // A frozen master fetches the change later, as one that is down does.
        List<BrokerClient> running = List.copyOf(statuses.keySet());
        List<String> names = running.stream().map(BrokerClient::name).toList();
        Optional<String> unable = Stream.concat(
                        responses.failures().stream()
                                .filter(failure -> failure.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                                .map(failure -> failure.target() + " runs Apache RocketMQ"),
                        statuses.entrySet().stream()
                                .filter(status -> !status.getValue().enabled())
                                .map(status -> status.getKey().name()
                                        + " authenticates without innerClientAuthenticationCredentials"))
                .findFirst();
        if (unable.isPresent() || responses.failures().stream().anyMatch(Outcome::hasResponse)) {
            return new ClusterCatalog(survey, Map.of(), unable.orElse(null));
        }
        if (running.size() > 1
                && (!areEqual(statuses)
                        || !statuses.values().stream()
                                .allMatch(status -> status.followers().containsAll(names)))) {
            statuses = statuses(members, running, true);
        }
        List<List<String>> ids = statuses.values().stream()
                .map(GetCatalogStatus.Status::ids)
                .filter(each -> !each.isEmpty())
                .toList();
        boolean isActive = followersIn(statuses).containsAll(names)
                && ids.stream().noneMatch(each -> Collections.disjoint(each, ids.get(0)));
        String obstacle = statuses.entrySet().stream()
                .flatMap(status -> status.getValue().obstacles().stream()
                        .filter(each -> names.contains(each.group()))
                        .map(each ->
                                status.getKey().name() + " cannot fetch from " + each.group() + ": " + each.reason()))
                .findFirst()
                .orElse(isActive ? null : "the masters have not reached each other; check the network between them");
        return new ClusterCatalog(survey, isActive ? statuses : Map.of(), obstacle);
    }

    /** Why the catalog is not active for all running groups; empty if it is, if the cluster needs none, or if a master has not told. */
    public Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** The failures of a survey, without those of the groups that are down and will catch up. */
    public static List<Outcome> obstaclesIn(Survey<?> survey) {
        return survey.members().withoutMaster(survey.scope()).isEmpty()
                ? survey.failures()
                : of(survey).withoutAbsent(survey).failures();
    }

    /** A time after all changes that the running masters and name servers know. Their stamps can be ahead of every clock. */
    public static long nextMillis(Roster members) {
        return nextMillis(members, statuses(members, members.brokers(), false));
    }

    private static long nextMillis(Roster members, Map<BrokerClient, GetCatalogStatus.Status> statuses) {
        return new Stamps(members)
                .after(statuses.values().stream()
                        .mapToLong(GetCatalogStatus.Status::nextMillis)
                        .max()
                        .orElse(members.client().poller().clock().wallMillis()));
    }

    /** A warning for each running group that is behind, because the member that is to be removed may have what it lacks. */
    public static List<String> risksOfRemoving(Roster members, String name) {
        if (!members.isMember(name)) {
            return List.of();
        }
        List<BrokerClient> others = members.brokers().stream()
                .filter(other -> other.ref().cluster().equals(members.clusterOf(name))
                        && !other.name().equals(name))
                .toList();
        return members.client().gather(others, other -> other.runtime().stats().values()).value().entrySet().stream()
                .filter(stats -> stats.getValue().containsKey(GetCatalogStatus.BEHIND_KEY))
                .map(stats -> "changes that only " + name + " has are lost with it, and "
                        + stats.getKey().name() + " is behind the cluster: "
                        + stats.getValue().get(GetCatalogStatus.BEHIND_KEY))
                .toList();
    }

    /** Whether a broker has said that it cannot follow the catalog. */
    public static boolean isUnableToFollow(Roster members, BrokerClient broker) {
        Partial<Map<BrokerClient, GetCatalogStatus.Status>> response = query(members, List.of(broker), false);
        return response.value().values().stream().anyMatch(status -> !status.enabled())
                || response.failures().stream()
                        .anyMatch(failure -> failure.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
    }

    /** Lets a broker catch up, and returns what only an operator brings to it. */
    public static GetCatalogStatus.Details sync(BrokerClient broker) {
        AdminClient client = broker.client();
        return client.poller().until(client.timeout(), () -> syncOnce(broker), details -> !details.isBusy());
    }

    private static GetCatalogStatus.Details syncOnce(BrokerClient broker) {
        return AdminClient.attempt(
                        broker,
                        same -> broker.read(new GetCatalogStatus(true, true), GetCatalogStatus.Status::decode)
                                .details())
                .value()
                .orElse(GetCatalogStatus.Details.NONE);
    }

    private static Map<BrokerClient, GetCatalogStatus.Status> statuses(
            Roster members, Collection<BrokerClient> brokers, boolean sync) {
        return query(members, brokers, sync).value();
    }

    private static Partial<Map<BrokerClient, GetCatalogStatus.Status>> query(
            Roster members, Collection<BrokerClient> brokers, boolean sync) {
        return members.client()
                .gather(
                        brokers,
                        broker -> broker.read(new GetCatalogStatus(sync, false), GetCatalogStatus.Status::decode));
    }

    private static boolean areEqual(Map<BrokerClient, GetCatalogStatus.Status> statuses) {
        return statuses.values().stream()
                        .map(GetCatalogStatus.Status::digest)
                        .distinct()
                        .count()
                <= 1;
    }

    private static Set<String> followersIn(Map<BrokerClient, GetCatalogStatus.Status> statuses) {
        return statuses.values().stream()
                .flatMap(status -> status.followers().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The time of the change by the brokers' clocks. */
    long millis() {
        return ChangeTag.millisOf(stamp);
    }

    /** Whether a group will fetch what the brokers record. */
    boolean reaches(String group) {
        return followersIn(masters).contains(group);
    }

    boolean hasRecorded() {
        return hasRecorded;
    }

    /** How many of the command's changes the brokers have made without recording them. */
    int unrecorded() {
        return unrecorded.get();
    }

    /** The members that have no master, and that will apply everything that the command has changed so far. */
    public List<String> absent() {
        Set<String> followers = unrecorded() > 0 ? Set.of() : followersIn(masters);
        return members.withoutMaster(survey.reach()).stream()
                .map(RosterEntry::name)
                .filter(followers::contains)
                .toList();
    }

    <T> Survey<T> withoutAbsent(Survey<T> all) {
        return new Survey<>(
                members,
                all.scope(),
                all.value(),
                all.partial().ignoring(absent()).failures());
    }

    /** Runs one broker's step, so that the broker records the requests that the step sends on this thread. */
    String record(@Nullable Sharing sharing, Supplier<String> step) {
        if (sharing == null || masters.isEmpty()) {
            unrecorded.incrementAndGet();
            return step.get();
        }
        ChangeTag tag =
                new ChangeTag(stamp, id, sharing.mode(), sharing.fields(), groupsFor(sharing), !absent().isEmpty());
        if (tag.mode() == ChangeTag.Mode.PURGE && tag.groups().isEmpty()) {
            return step.get();
        }
        return members.client()
                .intercepting(
                        (request, send) -> {
                            if (CatalogKind.changedBy(request.spec())
                                            .filter(sharing.kinds()::contains)
                                            .isEmpty()
                                    || isPreparation(request, sharing)) {
                                return send.apply(request);
                            }
                            Command response = send.apply(
                                    (wouldMoveKeys(request, tag) ? forRunningGroups(tag) : tag).addTo(request));
                            if (response.ext().get(ChangeTag.FIELD) != null) {
                                hasRecorded = true;
                                rememberUserChange(sharing.subject(), request);
                            } else if (response.code() == ResponseCode.SUCCESS) {
                                unrecorded.incrementAndGet();
                            }
                            return response;
                        },
                        step);
    }

    private void rememberUserChange(@Nullable String user, Request request) {
        if (user != null) {
            recordedNotes.addAll(UserChange.notesOf(user, request));
        }
    }

    /** The keys of the notes for this command's changes of a user that a broker has recorded. */
    Stream<String> recordedNotes(String user) {
        return recordedNotes.stream().filter(note -> note.startsWith(NoteKeys.of(CatalogKind.USER, user)));
    }

    /** The keys of an ordered topic would move at whatever time an absent group returns, so only an operator extends it. */
    private boolean wouldMoveKeys(Request request, ChangeTag tag) {
        return request instanceof CreateTopic create
                && (tag.mode() == ChangeTag.Mode.CREATE || tag.mode() == ChangeTag.Mode.ENSURE)
                && !masters.keySet().stream().map(BrokerClient::name).toList().containsAll(tag.groups())
                && (create.topic().order()
                        || Set.of("FIFO", "LITE")
                                .contains(create.topic().attributes().getOrDefault("+message.type", "")));
    }

    /** What becomes of a group in {@link #absent}. */
    public String describeAbsent(String name) {
        boolean isDown = !members.registered().contains(name);
        if (leavesOutAbsent) {
            return (isDown ? "is down" : "has no master")
                    + ", and gets no queues of an ordered topic by itself; when it is back, run 'pharos broker add "
                    + name + "'";
        }
        return isDown ? "is down, and catches up when it returns" : "has no master, and catches up when it has one";
    }

    private ChangeTag forRunningGroups(ChangeTag tag) {
        leavesOutAbsent = true;
        List<String> running = masters.keySet().stream()
                .map(BrokerClient::name)
                .filter(tag.groups()::contains)
                .toList();
        return new ChangeTag(stamp, id, tag.mode(), tag.fields(), running, false);
    }

    /** A lane is closed before its deletion, and that must not apply to the next group of its name. */
    private static boolean isPreparation(Request request, Sharing sharing) {
        return request instanceof CreateGroup && sharing.mode() == ChangeTag.Mode.UPDATE && sharing.fields() == null;
    }

    /** A retired group gets deletions, but no new topics. A purge is recorded only for the groups that are away. */
    private List<String> groupsFor(Sharing sharing) {
        if (sharing.mode() == ChangeTag.Mode.PURGE) {
            List<String> away =
                    members.absent(survey.reach()).map(RosterEntry::name).toList();
            return away.isEmpty() ? away : withRunning(away);
        }
        Set<String> groups = followersIn(masters);
        groups.removeAll(sharing.without());
        if (sharing.mode() == ChangeTag.Mode.UPDATE) {
            members.absent(survey.reach()).forEach(group -> groups.add(group.name()));
            return sharing.kinds().stream().anyMatch(CatalogKind::holdsMessages)
                    ? withRunning(groups)
                    : List.copyOf(groups);
        }
        groups.removeIf(name -> members.isRetired(name) && !members.registered().contains(name));
        return List.copyOf(groups);
    }

    /** By these, a group finds out whether it has served a name after its deletion, and whether the command has checked it. */
    private List<String> withRunning(Collection<String> groups) {
        return Stream.concat(
                        groups.stream(), masters.keySet().stream().map(broker -> ChangeTag.RUNNING + broker.name()))
                .toList();
    }

    /**
     * Waits until the running groups have the change in their catalogs, including those that had nothing to do. A later
     * change to one broker could otherwise be overwritten. The replicas of absent groups then refuse what it takes away.
     *
     * @return the failures of a change of users: one for each of those replicas that has not responded
     */
    public List<Outcome> awaitAgreement(List<Outcome> outcomes) {
        List<BrokerClient> running = masters.keySet().stream()
                .filter(broker -> outcomes.stream()
                        .noneMatch(outcome -> !outcome.ok() && outcome.target().equals(broker.name())))
                .toList();
        if (hasRecorded && running.size() > 1 && !areEqual(statuses(members, running, false))) {
            var unused = statuses(members, running, true);
        }
        if (!hasRecorded || absent().isEmpty()) {
            return List.of();
        }
        Partial<Map<BrokerClient, GetCatalogStatus.Status>> responses = query(members, replicasOfAbsent(), true);
        if (!recordedNotes.isEmpty()) {
            // A busy replica responds before its comparison has ended.
            var unused = members.client().map(responses.value().keySet(), ClusterCatalog::sync);
        }
        return responses.failures().stream()
                .filter(failure -> !failure.hasResponse())
                .map(failure -> new Outcome(
                        failure.target(),
                        false,
                        "a replica of " + failure.target() + " may admit users as before: " + failure.detail()
                                + "; stop it, or run this command again once it responds"))
                .toList();
    }

    /** Their slaves, and the masters that have registered since the command began. They may have compared their catalogs before its change. */
    private List<BrokerClient> replicasOfAbsent() {
        List<String> absent = absent();
        Roster present =
                Roster.read(members.client(), List.copyOf(members.views().keySet()));
        return present.registrations().values().stream()
                .filter(group -> absent.contains(group.brokerName()))
                .flatMap(group -> group.addresses().values().stream()
                        .map(address -> BrokerClient.at(members.client(), group.brokerName(), address)))
                .toList();
    }

    /** Replaces the failures of the groups that will catch up. */
    List<Outcome> report(List<Outcome> outcomes) {
        List<String> absent = hasRecorded ? absent() : List.of();
        return Stream.concat(
                        outcomes.stream().filter(outcome -> !absent.contains(outcome.target())),
                        absent.stream().map(name -> new Outcome(name, true, describeAbsent(name))))
                .toList();
    }
}
