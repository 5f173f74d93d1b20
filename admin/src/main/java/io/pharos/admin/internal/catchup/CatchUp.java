package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.cluster.AccessSettings;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ClusterCatalog;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.GroupNotes;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Details;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.catalog.RepeatRemovals;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The plan that gives one broker group what the catalog leaves to an operator: the topics, users, quotas, run-time settings and consumer
 * groups that it lacks, and the deletions and purges that wait for it. Making the plan changes nothing of these. Not thread-safe.
 */
public final class CatchUp {
    /** A lane hands its messages back before its deletion. */
    private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(2);

    private final Survey<Metadata> others;
    private final Roster members;
    private final Metadata target;
    private final Set<Flag> flags;
    private final boolean repeatsRemovals;
    private final List<Removal> removals;
    private final Edits edits;
    private final MetadataCopy copy;

    /** What the operator has asked for. Without any, the group gets only the topics and removals from its absence. */
    public enum Flag {
        /** Also create what the group never had. Every source must respond, because one may have the only offsets of a group. */
        ADD_ALL,
        /** Also create the topics that were placed only on other groups. */
        CHOSEN_SOURCE,
        /** Open no topic while a user differs. */
        EQUAL_USERS,
        /** Repeat no deletion or purge. */
        KEEP_DATA,
        /** The master has a new or restored store in place of the recorded one. */
        ACCEPT_STORE
    }

    private CatchUp(BrokerClient broker, Survey<Metadata> others, Set<Flag> flags) {
        this.others = others;
        this.flags = flags;
        members = others.members();
        List<Metadata> sources = sources(others);
        boolean isOutdated = members.isOutdated(broker.name());
        if (flags.contains(Flag.ADD_ALL) || sources.isEmpty() || isOutdated) {
            others.requireComplete();
        }
        repeatsRemovals = isOutdated && !flags.contains(Flag.KEEP_DATA);
        Map<String, String> earlier = new GroupNotes(members, broker.name()).read(NoteKeys.earlier(broker.name()));
        Details details = repeatsRemovals ? requireRemovals(broker, earlier, sources) : ClusterCatalog.sync(broker);
        removals = repeatsRemovals ? details.removals() : List.of();
        target = Metadata.read(broker).after(removals);
        edits = new Edits(target, sources, goal(details, earlier, isOutdated));
        copy = new MetadataCopy(broker, edits);
        if (flags.contains(Flag.ADD_ALL) || isOutdated || !edits.newTopics.isEmpty()) {
            requireProtection(sources);
        }
    }

    /** {@code earlier} has the records of Pharos 1.2.0, which recorded no creation, and no change by {@code mqadmin}. */
    private Edits.Goal goal(Details details, Map<String, String> earlier, boolean isOutdated) {
        Set<String> deliberate =
                Set.copyOf(List.of(earlier.getOrDefault(NoteKeys.DRAINED, "").split(" ", -1)));
        Predicate<Difference<?>> isNew =
                difference -> !deliberate.contains(NoteKeys.of(difference.kind(), difference.name()));
        boolean hadOtherStore = members.find(name())
                .map(RosterEntry::master)
                .filter(store -> !store.superseded().isEmpty())
                .isPresent();
        boolean isUncovered = flags.contains(Flag.KEEP_DATA)
                || flags.contains(Flag.ACCEPT_STORE)
                || (isOutdated && (hadOtherStore || !earlier.isEmpty()));
        Set<String> later = Set.copyOf(details.laterTopics());
        return new Edits.Goal(
                flags.contains(Flag.ADD_ALL),
                difference -> (difference.kind() == CatalogKind.TOPIC && later.contains(difference.name()))
                        || ((isUncovered || earlier.containsKey(NoteKeys.DRAINED)) && isNew.test(difference)),
                user -> flags.contains(Flag.KEEP_DATA) || (isUncovered && isNew.test(user)),
                flags.contains(Flag.CHOSEN_SOURCE) ? Set.of() : Set.copyOf(details.excludedTopics()));
    }

    /** Plans from all other groups of the target's cluster. */
    public static CatchUp of(Roster members, BrokerClient target, Set<Flag> flags) {
        return new CatchUp(target, othersOf(members, target), flags);
    }

    /** Plans to give the target all that one other group has. */
    public static CatchUp from(Roster members, BrokerClient source, BrokerClient target) {
        if (source.name().equals(target.name())) {
            throw AdminException.invalid("the source and the target are the same broker");
        }
        return new CatchUp(
                target,
                new Survey<>(members, Scope.ALL, Map.of(source, Metadata.read(source)), List.of()),
                Set.of(Flag.ADD_ALL, Flag.CHOSEN_SOURCE));
    }

    /** Plans the return of a drained or removed group; empty, without reading the other brokers, if the catalog has done all. */
    public static Optional<CatchUp> ofReturn(Roster members, BrokerClient target) {
        String name = target.name();
        if (ClusterCatalog.isUnableToFollow(members, target) && new GroupNotes(members, name).hasChangedUsers()) {
            throw AdminException.needsOtherCommand(
                    AdminException.Kind.REJECTED,
                    name
                            + " lacks a change of users, and cannot fetch it; start it with Pharos and the servers' credential,"
                            + " or copy the users with 'pharos broker add " + name + " --keep-data'");
        }
        List<String> later = ClusterCatalog.sync(target).laterTopics();
        boolean needsPlan = isRefused(members, name)
                || (!later.isEmpty() && !target.topics().keySet().containsAll(later))
                || new GroupNotes(members, name).read(NoteKeys.earlier(name)).containsKey(NoteKeys.DRAINED);
        return needsPlan ? Optional.of(of(members, target, Set.of())) : Optional.empty();
    }

    private static boolean isRefused(Roster members, String name) {
        return members.versionsOf(name).anyMatch(group -> group.state() == RosterEntry.State.OUTDATED);
    }

    private static Survey<Metadata> othersOf(Roster members, BrokerClient target) {
        Scope cluster = new Scope(target.ref().cluster(), List.of());
        Partial<Map<BrokerClient, Metadata>> read = members.client()
                .gather(
                        members.brokers().stream()
                                .filter(other -> other.ref().cluster().equals(cluster.cluster())
                                        && !other.name().equals(target.name())
                                        && !members.isOutdated(other.name()))
                                .toList(),
                        Metadata::read)
                .plus(members.isKept() ? members.failures(cluster) : members.unreachable());
        return new Survey<>(members, cluster, read.value(), read.failures());
    }

    /** A drained group may lack newer changes, and so does one that waits to be added. They count only if there is no other. */
    private static List<Metadata> sources(Survey<Metadata> others) {
        List<Metadata> serving = preferring(List.copyOf(others.value().values()), Metadata::isServing);
        return preferring(
                serving, other -> others.members().isMember(other.broker().name()));
    }

    private static List<Metadata> preferring(List<Metadata> all, Predicate<Metadata> isPreferred) {
        return all.stream().anyMatch(isPreferred)
                ? all.stream().filter(isPreferred).toList()
                : all;
    }

    /** Throws unless the broker knows all removals that it lacks. A name server that does not respond may have the only note of another. */
    private Details requireRemovals(BrokerClient broker, Map<String, String> earlier, List<Metadata> sources) {
        new Partial<>(members, members.unreachable()).requireComplete();
        boolean isKnown = !earlier.containsKey(NoteKeys.INCOMPLETE)
                && (!earlier.keySet().stream().allMatch(NoteKeys.DRAINED::equals)
                        || !new GroupNotes(members, broker.name())
                                .read(NoteKeys.changed(broker.name()))
                                .isEmpty());
        String problem = sources.isEmpty() ? "no other broker group runs" : "the catalog does not have it";
        if (isKnown && !sources.isEmpty()) {
            Details details = members.client()
                    .poller()
                    .until(
                            members.client().timeout(),
                            () -> ClusterCatalog.sync(broker),
                            now -> now.isCurrent() || now.equals(Details.NONE));
            if (details.isCurrent()) {
                return details;
            }
            problem = "it cannot fetch that from the other groups, for which it needs Pharos and their credential";
        }
        throw AdminException.needsOtherCommand(
                AdminException.Kind.REJECTED,
                broker + " lacks a deletion or a change of rights, and " + problem
                        + "; start it with an empty directory, or keep its topics and messages with 'pharos broker add "
                        + broker + " --keep-data'");
    }

    /** Security settings are in each broker's own file, so only those that change at run time can be copied. */
    private void requireProtection(List<Metadata> sources) {
        SortedMap<String, String> config = new TreeMap<>(target.config().values());
        config.putAll(edits.settings);
        new AccessSettings(new KeyValues(name(), config))
                .refusal(
                        sources.stream()
                                .map(source -> new AccessSettings(source.config()))
                                .toList(),
                        false)
                .ifPresent(reason -> {
                    throw AdminException.rejected(reason);
                });
    }

    private String name() {
        return target.broker().name();
    }

    public boolean hasSources() {
        return !others.value().isEmpty();
    }

    public Copied preview() {
        return copy.result(changes());
    }

    private List<String> changes() {
        return Stream.concat(removals.stream().map(Removal::describe), edits.changes().stream())
                .toList();
    }

    /** The whole preview as phrases, such as {@code create user shop}. */
    public List<String> steps() {
        return Stream.concat(changes().stream(), edits.creations().stream()).toList();
    }

    /** The steps that can lose something and repeat no command, so that the operator must agree to them. */
    public List<String> unconfirmed() {
        return edits.unconfirmed;
    }

    public BrokerClient broker() {
        return target.broker();
    }

    /** The new topics whose keys move to other queues. */
    public List<String> orderedTopics() {
        return edits.newTopics.values().stream()
                .filter(TopicAdmin::isOrdered)
                .map(TopicConfig::name)
                .toList();
    }

    /** The topics that only some sources have, which are taken to be placed on purpose. */
    public List<String> partialTopics() {
        return edits.partialTopics;
    }

    /** The run-time settings that are not copied, because the sources disagree on them. */
    public List<String> disputedSettings() {
        return edits.disputedSettings;
    }

    /** As {@link #run}, and the keys that move to the group keep their order. */
    public Partial<Copied> runInOrder() {
        return new KeyMoves(members.client()).joining(broker(), preview().topics(), this::run);
    }

    /** Applies the plan. A refused group gets its routes only once it is up to date. The failures are what the target has rejected. */
    public Partial<Copied> run() {
        BrokerClient broker = target.broker();

        if (repeatsRemovals) {
            execute(members, Step.of(this::repeatRemovals));
        }
        execute(
                members,
                Step.of(this::edit).verifiedBy(() -> !copy.failures().isEmpty() || edits.areIn(Metadata.read(broker))));
        if (copy.failures().isEmpty()) {
            Roster now = isRefused(members, name()) || flags.contains(Flag.ACCEPT_STORE)
                    ? Readmission.admit(members, name(), flags.contains(Flag.KEEP_DATA))
                    : members;
            execute(now, Step.of(this::finish).routing(edits::topics));
        }
        return new Partial<>(copy.result(changes()), copy.failures());
    }

    private void execute(Roster roster, Step step) {
        ChangeExecutor.require(ChangePlan.of(
                ChangePlan.Kind.ADDITIVE,
                new Survey<>(roster, others.scope(), Map.of(target.broker(), step), List.of()),
                (broker, same) -> step));
    }

    private String repeatRemovals() {
        broker().call(new RepeatRemovals());
        Predicate<Details> isDone = now -> now.isCurrent() && now.removals().isEmpty();
        Details last = members.client().poller().until(REMOVAL_TIMEOUT, () -> ClusterCatalog.sync(broker()), isDone);
        if (!isDone.test(last)) {
            throw AdminException.rejected(
                    name() + " has not finished its deletions and purges; see its log, and run the command again");
        }
        return "";
    }

    private String edit() {
        copy.copyUsers();
        if (flags.contains(Flag.EQUAL_USERS)
                && !edits.newTopics.isEmpty()
                && !copy.differingUsers().isEmpty()) {
            throw AdminException.rejected(name()
                    + " was not opened, because these users have other secrets or rights there than in the cluster: "
                    + String.join(", ", copy.differingUsers())
                    + "; delete them there, or start its brokers with empty directories");
        }
        copy.copyTables(
                List.copyOf(others.value().keySet()),
                !flags.contains(Flag.ADD_ALL)
                        || (target.isServing() && !Permissions.canWrite(broker().permission()))
                        || members.isOutdated(name()));
        return "brought up to date";
    }

    /** A new store under a drained group's name must not inherit its fence. */
    private String finish() {
        GroupNotes notes = new GroupNotes(members, name());
        if (flags.contains(Flag.KEEP_DATA) && ClusterCatalog.isUnableToFollow(members, broker())) {
            notes.clearChangedUsers();
        }
        if (isRefused(members, name()) || flags.contains(Flag.KEEP_DATA)) {
            notes.clearRemovals();
            // It withholds a kept topic until it has learned of its admission.
            var unused = ClusterCatalog.sync(broker());
        }
        if (!target.isServing() && Permissions.canWrite(target.broker().permission())) {
            notes.clearDrained();
            new FenceAdmin(members.client()).liftDrainFence(name());
        }
        return "";
    }
}
