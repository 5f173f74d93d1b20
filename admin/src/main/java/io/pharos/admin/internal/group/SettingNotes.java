package io.pharos.admin.internal.group;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.backoff.ApacheBackoff;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.priority.Priorities;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Names the settings of a group that some or all kinds of consumers ignore. A setting that has its default gets no note. */
final class SettingNotes {
    private static final GroupConfig DEFAULTS = GroupConfig.of("defaults");
    private static final String NO_EFFECT = " is stored, but has no effect on any consumer";

    private record Note(Predicate<GroupConfig> applies, String text) {}

    private static final List<Note> ALL = List.of(
            new Note(
                    PopMode::ordersQueues,
                    "--ordered applies only to gRPC and HTTP consumers; other consumers choose the order in their code"),
            new Note(
                    has(Priorities.FACTOR_ATTRIBUTE),
                    Priorities.FACTOR_ATTRIBUTE + " applies only to consumers that pop"),
            new Note(
                    SettingNotes::hasOnlyApacheBackoff,
                    ApacheBackoff.MEMBER + " applies only to gRPC push consumers; --backoff applies to the others too"),
            new Note(
                    group -> group.retryQueueNums() == 0,
                    "retryQueueNums=0 turns off retries only for unordered consumers that pull"),
            new Note(
                    changed(GroupConfig::consumeBroadcastEnable),
                    "consumeBroadcastEnable applies only to consumers that pull"),
            new Note(
                    changed(GroupConfig::whichBrokerWhenConsumeSlowly),
                    "whichBrokerWhenConsumeSlowly applies only to Apache RocketMQ's consumers that pull"),
            new Note(changed(GroupConfig::consumeTimeoutMinute), "consumeTimeoutMinute" + NO_EFFECT),
            new Note(changed(GroupConfig::consumeFromMinEnable), "consumeFromMinEnable" + NO_EFFECT),
            new Note(changed(GroupConfig::brokerId), "brokerId" + NO_EFFECT),
            new Note(changed(GroupConfig::groupSysFlag), "groupSysFlag" + NO_EFFECT),
            new Note(
                    group -> group.others()
                            .getOrDefault("subscriptionDataSet", "")
                            .contains("{"),
                    "subscriptionDataSet" + NO_EFFECT),
            new Note(has(LiteGroup.MAX_EVENTS), LiteGroup.MAX_EVENTS + NO_EFFECT));

    private SettingNotes() {}

    static List<String> of(GroupConfig group) {
        return ALL.stream()
                .filter(note -> note.applies.test(group))
                .map(Note::text)
                .toList();
    }

    private static boolean hasOnlyApacheBackoff(GroupConfig group) {
        try {
            return RetryBackoff.in(group.attributes()) == null
                    && !ApacheBackoff.in(group.others()).equals(ApacheBackoff.DEFAULT);
        } catch (RequestFailed malformed) {
            // It is not the default either, and must not keep the group from being described.
            return true;
        }
    }

    private static Predicate<GroupConfig> has(String attribute) {
        return group -> group.attributes().containsKey(attribute);
    }

    private static Predicate<GroupConfig> changed(Function<GroupConfig, Object> setting) {
        return group -> !setting.apply(group).equals(setting.apply(DEFAULTS));
    }
}
