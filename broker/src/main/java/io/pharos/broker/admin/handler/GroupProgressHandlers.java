package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.state.offset.Directory;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.Reports;
import io.pharos.broker.state.offset.Resetter;
import io.pharos.protocol.broker.CloneGroupOffset;
import io.pharos.protocol.broker.CorrectionOffsets;
import io.pharos.protocol.broker.GetBrokerConsumeStats;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QueryConsumeTimeSpan;
import io.pharos.protocol.broker.QueryCorrectionOffset;
import io.pharos.protocol.broker.QueryTopicsByConsumer;
import io.pharos.protocol.broker.ResetOffsets;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicList;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles admin requests that query or change the progress of groups. */
final class GroupProgressHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(GroupProgressHandlers.class);

    private final Offsets offsets;
    private final Resetter resetter;
    private final Reports reports;
    private final Directory directory;
    private final BrokerIdentity identity;

    /** Creates the handlers. */
    GroupProgressHandlers(
            Offsets offsets, Resetter resetter, Reports reports, Directory directory, BrokerIdentity identity) {
        this.offsets = offsets;
        this.resetter = resetter;
        this.reports = reports;
        this.directory = directory;
        this.identity = identity;
    }

    /**
     * Registers the handlers.
     *
     * @param admin runs all of them, because they read from or write to disk
     */
    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, GetConsumeStats.SPEC, answering((request, on) -> stats(request)))
                .on(
                        admin,
                        GetBrokerConsumeStats.SPEC,
                        answering((request, on) -> Reply.ok(
                                reports.progressOfAll(request.isOrder()).encode())))
                .on(admin, QueryConsumeTimeSpan.SPEC, answering((request, on) -> timeSpan(request)))
                .on(admin, QueryCorrectionOffset.SPEC, answering((request, on) -> correction(request)))
                .on(admin, QueryTopicsByConsumer.SPEC, answering((request, on) -> topics(request)))
                .on(admin, InvokeBrokerToResetOffset.SPEC, answering(this::reset))
                .on(admin, CloneGroupOffset.SPEC, answering(this::copy));
    }

    private Reply stats(GetConsumeStats request) {
        List<String> topics = split(request.topicList(), ";");
        String topic = isBlank(request.topic()) ? null : request.topic();
        return Reply.ok(reports.progress(request.consumerGroup(), topics, topic).encode());
    }

    private Reply timeSpan(QueryConsumeTimeSpan request) {
        TopicConfig topic = QueueHandlers.existing(directory, request.topic());
        return Reply.ok(reports.timeSpans(topic, request.group()).encode());
    }

    private Reply correction(QueryCorrectionOffset request) {
        Set<String> excluded = new TreeSet<>(split(request.filterGroups(), ","));
        SortedMap<Integer, Long> lowest = new TreeMap<>(reports.lowest(request.topic(), excluded));
        offsets.of(request.compareGroup(), request.topic())
                .forEach((queueId, offset) ->
                        lowest.computeIfPresent(queueId, (queue, low) -> low > offset ? (Long) Long.MAX_VALUE : low));
        return Reply.ok(new CorrectionOffsets(lowest).encode());
    }

    private Reply topics(QueryTopicsByConsumer request) {
        return Reply.ok(new TopicList(List.copyOf(offsets.topicsOf(request.group())), identity.address()).encode());
    }

    private Reply reset(InvokeBrokerToResetOffset request, Exchange exchange) {
        TopicConfig topic = directory.topic(request.topic());
        if (topic == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST, "Topic " + Quoted.bounded(request.topic()) + " does not exist");
        }
        if (!directory.hasGroup(request.group())) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "Group " + Quoted.bounded(request.group()) + " does not exist");
        }
        SortedMap<Integer, Long> before = offsets.of(request.group(), request.topic());
        SortedMap<Integer, Long> targets =
                resetter.reset(topic, request.group(), request.queueId(), request.offset(), request.timestamp());
        String subject = request.group() + " of topic " + request.topic();
        Audit.changed("offsets reset", subject, Who.of(exchange), before.toString(), targets.toString());
        // Logged in full, so that an operator can undo the reset.
        LOG.info("offsets before a reset what=[{}] offsets={}", Quoted.bounded(subject), before);
        SortedMap<MessageQueue, Long> newOffsets = new TreeMap<>();
        for (Map.Entry<Integer, Long> target : targets.entrySet()) {
            newOffsets.put(new MessageQueue(request.topic(), identity.name(), target.getKey()), target.getValue());
        }
        return Reply.ok(new ResetOffsets(newOffsets).encode());
    }

    private Reply copy(CloneGroupOffset request, Exchange exchange) {
        Set<String> topics = new TreeSet<>();
        if (isBlank(request.topic())) {
            offsets.topicsOf(request.srcGroup()).stream()
                    .filter(topic -> directory.topic(topic) != null)
                    .forEach(topics::add);
        } else {
            topics.add(QueueHandlers.existing(directory, String.valueOf(request.topic()))
                    .name());
        }
        if (!request.offline()) {
            Set<String> subscribed = directory.subscribed(request.srcGroup());
            topics.removeIf(topic -> !subscribed.isEmpty() && !subscribed.contains(topic));
        }
        int copied = offsets.copy(request.srcGroup(), request.destGroup(), topics);
        if (copied > 0) {
            Audit.changed(
                    "offsets copied",
                    request.destGroup(),
                    Who.of(exchange),
                    "its own",
                    copied + " of " + request.srcGroup() + " in " + topics);
        }
        return new Reply(
                ResponseCode.SUCCESS,
                copied + " offsets copied, topics checked: " + topics.size(),
                ExtFields.EMPTY,
                Command.NO_BODY);
    }

    private static boolean isBlank(@Nullable String text) {
        return text == null || text.isBlank();
    }

    private static List<String> split(@Nullable String text, String separator) {
        return text == null
                ? List.of()
                : Stream.of(text.split(separator, -1))
                        .filter(part -> !part.isBlank())
                        .toList();
    }
}
