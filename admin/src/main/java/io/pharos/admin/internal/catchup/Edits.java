package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicExtension;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides what the target gets. Groups may differ on purpose, so it loses no value but that of a user whose changes the catalog may lack. */
final class Edits {
    final Map<String, String> settings = new TreeMap<>();
    final List<Difference<UserDetails>> users = new ArrayList<>();
    final List<Difference<Quota>> quotas = new ArrayList<>();
    final List<Difference<GroupConfig>> groups = new ArrayList<>();
    final Map<String, TopicConfig> newTopics = new TreeMap<>();

    /** Users that differ, and are replaced only if they are still as the target's configuration has created them. */
    final List<Difference<UserDetails>> differingUsers = new ArrayList<>();

    /** The same for users of which only the target can tell whether they differ. */
    final List<Difference<UserDetails>> uncomparedUsers = new ArrayList<>();

    final List<String> differingTopics = new ArrayList<>();
    final List<String> partialTopics = new ArrayList<>();
    final List<String> withoutRetention = new ArrayList<>();
    final List<String> disputedSettings = new ArrayList<>();

    /** The edits that can lose something. */
    final List<String> unconfirmed = new ArrayList<>();

    private final Metadata target;
    private final Goal goal;

    /**
     * What the target is to get.
     *
     * @param addsAll whether it gets all that it lacks
     * @param adds selects what it gets otherwise
     * @param replacesUser selects the users that it must have exactly as the sources do
     */
    record Goal(
            boolean addsAll,
            Predicate<Difference<?>> adds,
            Predicate<Difference<?>> replacesUser,
            Set<String> excludedTopics) {}

    /** Throws if the sources disagree on a user that the target is to get. */
    Edits(Metadata target, List<Metadata> sources, Goal goal) {
        this.target = target;
        this.goal = goal;
        Comparison comparison = Comparison.of(target, sources);
        comparison.settings().forEach(this::decideSetting);
        comparison.users().forEach(this::decideUser);
        sources.stream().findFirst().ifPresent(source -> decideHiddenSecrets(source, comparison));
        comparison.quotas().stream()
                .filter(quota -> quota.isMissing() && adds(quota))
                .sorted(Comparator.comparing(quota -> quota.wanted().subject()))
                .forEach(quotas::add);
        comparison.groups().stream()
                .filter(group -> group.isMissing() && adds(group))
                .forEach(groups::add);
        comparison.topics().stream().filter(topic -> !topic.isSurplus()).forEach(this::decideTopic);
    }

    private boolean adds(Difference<?> difference) {
        return goal.addsAll || goal.adds.test(difference);
    }

    private AdminException disagreement(Difference<?> difference) {
        return AdminException.needsOtherCommand(
                AdminException.Kind.REJECTED,
                target + " was not changed, because the other broker groups disagree on " + difference.subject()
                        + "; repeat the command that last changed it, or choose the source with 'pharos broker copy-metadata FROM "
                        + target + "'");
    }

    private void decideSetting(Difference<String> setting) {
        if (!goal.addsAll || target.changedSettings().contains(setting.name())) {
            return;
        }
        if (!setting.isAgreed()) {
            disputedSettings.add(setting.name());
            return;
        }
        settings.put(setting.name(), setting.wanted());
        if (setting.name().equals("fileReservedTime")
                && target.isServing()
                && AdminClient.decode(setting.source().name(), setting.wanted(), Long::valueOf)
                        < target.config().number(setting.name())) {
            unconfirmed.add("lower fileReservedTime to " + setting.wanted());
        }
    }

    private void decideUser(Difference<UserDetails> user) {
        if (user.isMissing() ? adds(user) : goal.replacesUser.test(user)) {
            if (!user.isAgreed() || (user.isMissing() && !user.isEverywhere())) {
                throw disagreement(user);
            }
            users.add(user);
            if (user.isSurplus()) {
                unconfirmed.add("delete " + user.subject());
            }
        } else if (goal.addsAll && !user.isSurplus()) {
            differingUsers.add(user);
        }
    }

    /** Lists show equal secrets only to a super user, and only on Pharos. In doubt, the user is sent to the target. */
    private void decideHiddenSecrets(Metadata source, Comparison comparison) {
        Set<String> decided = comparison.users().stream().map(Difference::name).collect(Collectors.toSet());
        source.users().forEach((name, other) -> {
            UserDetails own = target.users().get(name);
            if (goal.addsAll
                    && own != null
                    && !decided.contains(name)
                    && !BrokerUsers.haveComparableSecrets(own, other)) {
                Difference<UserDetails> user =
                        new Difference<>(CatalogKind.USER, name, own, Map.of(source.broker(), other), true, true);
                (goal.replacesUser.test(user) ? users : uncomparedUsers).add(user);
            }
        });
    }

    private void decideTopic(Difference<TopicConfig> topic) {
        Map.Entry<BrokerClient, TopicConfig> source = topic.others().entrySet().stream()
                .min(Comparator.comparing(other -> other.getValue().permission() == TopicExtension.CLOSED))
                .orElseThrow();
        TopicConfig wanted = TopicAdmin.withoutInactiveRetention(source.getKey(), source.getValue(), target.broker());
        TopicConfig own = topic.own();
        if (!wanted.equals(source.getValue())) {
            withoutRetention.add(topic.name());
        }
        // An interrupted run leaves closed topics, which this one completes.
        if (own == null || TopicType.satisfies(own, wanted.withPermission(TopicExtension.CLOSED))) {
            if (adds(topic) && topic.isEverywhere() && !goal.excludedTopics.contains(topic.name())) {
                newTopics.put(topic.name(), wanted);
            } else if (goal.addsAll
                    && ResourceNames.isUserTopic(topic.name(), target.broker().ref())) {
                partialTopics.add(topic.name());
            }
        } else if (!TopicType.satisfies(own, wanted)) {
            differingTopics.add(topic.name());
        }
    }

    static List<String> created(List<? extends Difference<?>> differences) {
        return differences.stream()
                .filter(Difference::isMissing)
                .map(Difference::name)
                .toList();
    }

    /** The edits of what the target already has. */
    List<String> changes() {
        List<String> changes = new ArrayList<>();
        settings.forEach((key, value) -> changes.add("set " + key + "=" + value));
        users.stream()
                .filter(user -> !user.isMissing())
                .forEach(user -> changes.add((user.isSurplus() ? "delete " : "update ") + user.subject()));
        return changes;
    }

    List<String> creations() {
        return Stream.concat(
                        Stream.of(users, quotas, groups)
                                .<Difference<?>>flatMap(List::stream)
                                .filter(Difference::isMissing)
                                .map(Difference::subject),
                        newTopics.keySet().stream().map(CatalogKind.TOPIC::describe))
                .map(subject -> "create " + subject)
                .toList();
    }

    /** Whether the target, as read afterwards, has the edits. Apache RocketMQ 4.9 keeps no attributes, so those are not compared. */
    boolean areIn(Metadata after) {
        return after.config().values().entrySet().containsAll(settings.entrySet())
                && areIn(users, after.users(), (stored, wanted) -> stored.user().equals(wanted.user()))
                && areIn(quotas, after.quotas(), Quota::equals)
                && areIn(groups, after.groups(), (stored, wanted) -> stored.retryMaxTimes() == wanted.retryMaxTimes())
                && topics().stream()
                        .allMatch(wanted -> Stream.ofNullable(after.topics().get(wanted.name()))
                                .anyMatch(stored -> stored.permission() == wanted.permission()
                                        && stored.writeQueues() == wanted.writeQueues()));
    }

    private static <T> boolean areIn(List<Difference<T>> edits, Map<String, T> table, BiPredicate<T, T> matches) {
        return edits.stream().allMatch(edit -> {
            T stored = table.get(edit.name());
            return edit.isSurplus() ? stored == null : stored != null && matches.test(stored, edit.wanted());
        });
    }

    List<TopicConfig> topics() {
        return List.copyOf(newTopics.values());
    }
}
