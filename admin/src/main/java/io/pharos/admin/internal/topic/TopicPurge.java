package io.pharos.admin.internal.topic;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.group.PurgeTopic.Cut;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Removes a topic's oldest messages for all groups. Messages that arrive after the preview stay. */
public final class TopicPurge implements Repair {
    private static final String JOB = "purge a topic";

    /** The time may come from a host whose clock is ahead of this one. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    private final String topic;
    private final long beforeMillis;

    private final Survey<List<Cut>> cuts;

    /** Identifies the previewed topic on each broker. */
    private final Map<String, Long> begun = new ConcurrentHashMap<>();

    /** Plans to remove the messages that were stored before a time; all for null. */
    public TopicPurge(AdminClient client, Scope scope, String topic, @Nullable Instant before) {

        this.topic = topic;
        ResourceNames.checkTopic(topic);
        if (before != null
                && before.isAfter(
                        Instant.ofEpochMilli(client.clock().wallMillis()).plus(MAX_CLOCK_SKEW))) {
            throw AdminException.invalid("the time " + before
                    + " is in the future, so the purge would remove all messages; check its time zone");
        }
        beforeMillis = before == null ? PurgeTopic.ALL : before.isBefore(Instant.EPOCH) ? 0 : before.toEpochMilli();
        cuts = new TopicAdmin(client)
                .requireOnAllBrokers(scope, topic)
                .then((broker, config) -> send(broker, true, List.of()));
    }

    private List<Cut> send(BrokerClient broker, boolean dryRun, List<Long> limits) {
        Command response = broker.callExtension(
                new PurgeTopic(topic, beforeMillis, dryRun, limits, begun.get(broker.name())), JOB);
        begun.putIfAbsent(
                broker.name(),
                AdminClient.decode(
                        broker.name(),
                        response.ext(),
                        ext -> new FieldReader(PurgeTopic.SPEC.name(), ext)
                                .number(PurgeTopic.BEGUN, Long.MIN_VALUE, Long.MAX_VALUE)));
        return AdminClient.decode(broker.name(), response.body(), PurgeTopic::decodeCuts);
    }

    /** An opaque text that changes when the topic is deleted and created again. */
    public String topicId() {
        return new TreeMap<>(begun).toString();
    }

    @Override
    public List<Effect> preview() {
        List<Effect> effects = new ArrayList<>();
        cuts.value().forEach((broker, queues) -> {
            for (int queueId = 0; queueId < queues.size(); queueId++) {
                Cut cut = queues.get(queueId);
                effects.add(
                        new Effect(broker.name(), topic, queueId, cut.from(), cut.to(), cut.to() - cut.from(), null));
            }
        });
        return effects;
    }

    @Override
    public List<Outcome> apply() {
        Map<String, List<Long>> previewed = new HashMap<>();
        cuts.value()
                .forEach((broker, queues) -> previewed.put(
                        broker.name(), queues.stream().map(Cut::to).toList()));
        return applyWithin(previewed);
    }

    /** Removes no message that an earlier preview did not count. {@code previewed} has its new offsets by broker and queue id. */
    public List<Outcome> applyWithin(Map<String, List<Long>> previewed) {
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.DESTRUCTIVE,
                        cuts,
                        (broker, planned) -> Step.of(() -> {
                                    List<Long> limits = previewed.getOrDefault(broker.name(), List.of());
                                    if (limits.isEmpty() && !planned.isEmpty()) {
                                        throw AdminException.rejected(
                                                "the preview lacks this broker; check the new preview");
                                    }
                                    return send(broker, false, limits).stream()
                                                    .mapToLong(cut -> cut.to() - cut.from())
                                                    .sum()
                                            + " messages purged";
                                })
                                .verifiedBy(() ->
                                        send(broker, true, previewed.getOrDefault(broker.name(), List.of())).stream()
                                                .allMatch(cut -> cut.from() == cut.to())))
                .sharing(Sharing.of(CatalogKind.TOPIC).in(ChangeTag.Mode.PURGE).about(topic)));
    }
}
