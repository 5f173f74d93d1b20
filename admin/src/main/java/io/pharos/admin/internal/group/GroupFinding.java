package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.GetStalls;
import io.pharos.protocol.internal.refusal.KnownRemarks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a Pharos broker has found wrong with an online group.
 *
 * @param remedy that of a queue without progress; null for the other findings
 */
public record GroupFinding(String problem, @Nullable String remedy) {
    /** A queue without progress is often not pulled either. That says less, so it is left out. */
    public static List<GroupFinding> read(BrokerClient broker, String group, @Nullable ConsumerConnections members) {
        return read(broker, group, members, stall -> "");
    }

    /** As {@link #read}. A queue without progress also gets the last failure of its oldest message, if the caller may read it. */
    public static List<GroupFinding> readWithCauses(
            BrokerClient broker, String group, @Nullable ConsumerConnections members) {
        Map<String, List<GetFailures.Failure>> byTopic = new HashMap<>();
        return read(
                broker,
                group,
                members,
                stall ->
                        byTopic
                                .computeIfAbsent(stall.topic(), topic -> GroupRetries.failuresOf(broker, group, topic))
                                .stream()
                                .filter(failure -> failure.queueId() == stall.queueId()
                                        && stall.problem().contains("offset[" + failure.offset() + "]"))
                                .findFirst()
                                .map(failure -> "; " + failure.text())
                                .orElse(""));
    }

    private static List<GroupFinding> read(
            BrokerClient broker,
            String group,
            @Nullable ConsumerConnections members,
            Function<GetStalls.Stall, String> details) {
        List<GroupFinding> stalls = broker.stalls(group).stream()
                .map(stall -> new GroupFinding(
                        prefix(stall.topic(), stall.queueId()) + stall.problem() + details.apply(stall),
                        stall.remedy()))
                .toList();
        return Stream.concat(
                        stalls.stream(),
                        Stream.ofNullable(members)
                                .flatMap(online -> online.findings().stream())
                                .map(text -> new GroupFinding(text, null))
                                .filter(other -> stalls.stream().noneMatch(other::isAboutQueueOf)))
                .toList();
    }

    /** How the findings about a queue begin. */
    static String prefix(String topic, int queueId) {
        return "queue[" + queueId + "] of topic[" + Quoted.bounded(topic) + "] was ";
    }

    private boolean isAboutQueueOf(GroupFinding stall) {
        return KnownRemarks.isAboutSameQueue(problem, stall.problem);
    }

    /** The problem, followed by its remedy. */
    public String text() {
        return remedy == null ? problem : problem + "; " + remedy;
    }
}
