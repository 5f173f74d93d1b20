package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.group.GroupRecord;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All differences between one broker group and some others. */
record Comparison(
        List<Difference<String>> settings,
        List<Difference<UserDetails>> users,
        List<Difference<Quota>> quotas,
        List<Difference<GroupConfig>> groups,
        List<Difference<TopicConfig>> topics) {

    static Comparison of(Metadata target, List<Metadata> sources) {
        // Apache RocketMQ lists the servers' credential as a user, and no command copies it.
        Set<String> credentials = Stream.concat(Stream.of(target), sources.stream())
                .flatMap(group -> group.credentials().stream())
                .collect(Collectors.toSet());
        return new Comparison(
                Difference.find(
                                CatalogKind.SETTING,
                                target,
                                sources,
                                group -> group.config().values(),
                                String::equals)
                        .stream()
                        .filter(setting -> !setting.isMissing()
                                && !setting.isSurplus()
                                && ConfigAdmin.isClusterWide(setting.name()))
                        .filter(setting -> sources.stream()
                                .anyMatch(source -> source.changedSettings().contains(setting.name())))
                        .toList(),
                Difference.find(CatalogKind.USER, target, sources, Metadata::users, Comparison::isSameUser).stream()
                        .filter(user -> !credentials.contains(user.name()))
                        .toList(),
                Difference.find(CatalogKind.QUOTA, target, sources, Metadata::quotas, Quota::equals),
                Difference.find(CatalogKind.GROUP, target, sources, Metadata::groups, Comparison::isSameGroup),
                Difference.find(CatalogKind.TOPIC, target, sources, Metadata::topics, TopicType::satisfies));
    }

    /** Apache RocketMQ keeps no record of declarations. */
    private static boolean isSameGroup(GroupConfig one, GroupConfig other) {
        return GroupRecord.removeFrom(one).equals(GroupRecord.removeFrom(other));
    }

    /** The overlap of a rotation ends a moment later on one broker than on another, so only its presence is compared. */
    private static boolean isSameUser(UserDetails one, UserDetails other) {
        return BrokerUsers.difference(one, other) == null
                && (one.previousSecretUntil() == 0) == (other.previousSecretUntil() == 0);
    }
}
