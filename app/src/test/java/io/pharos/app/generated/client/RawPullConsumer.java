package io.pharos.app.generated.client;

import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A consumer that pulls, as those of Apache RocketMQ's clients do: it keeps its offsets, and follows the broker's corrections. */
public final class RawPullConsumer {
    private static final int MAX_REDIRECTS = 5;

    private final Wire wire;
    private final RawTool tool;
    private final String group;
    private final String clientId;
    private final boolean polling;
    private final Map<QueueRef, Long> offsets = new HashMap<>();

    /** The messages of a pull, and the offset at which the broker has served it. */
    public record Pulled(long from, List<Delivery> deliveries) {}

    public RawPullConsumer(Wire wire, String group, int number, boolean polling) {
        this.wire = wire;
        this.group = group;
        this.polling = polling;
        tool = new RawTool(wire);
        clientId = group + "-" + number;
    }

    public void heartbeat(String broker, Collection<String> topics) {
        SortedMap<String, Subscription> subscriptions = new TreeMap<>();
        Stream.concat(topics.stream(), polling ? Stream.empty() : Stream.of(Names.RETRY + group))
                .forEach(topic -> subscriptions.put(topic, Subscription.toTags(topic, "*", 1)));
        Membership membership = new Membership(
                group,
                polling ? "CONSUME_ACTIVELY" : "CONSUME_PASSIVELY",
                "CLUSTERING",
                "CONSUME_FROM_FIRST_OFFSET",
                false,
                subscriptions);
        wire.call(
                broker,
                HeartBeat.of(new HeartBeatBody(
                        clientId, new TreeSet<>(), new TreeMap<>(Map.of(group, membership)), 0, false)));
    }

    public void stop(Collection<String> brokers) {
        brokers.forEach(broker -> wire.call(broker, new UnregisterClient(clientId, null, group)));
        wire.disconnect();
    }

    /** Starts in a queue at the group's offset, and returns where. */
    public long takeOver(QueueRef queue, boolean atEndIfNew) {
        Command stored = tool.queryOffset(group, queue);
        String start = stored.ext().get(QueryConsumerOffset.ADDED_QUEUE_OFFSET);
        long offset = 0;
        if (stored.code() == ResponseCode.SUCCESS) {
            offset = QueryConsumerOffset.Answer.from(stored.ext()).offset();
        } else if (atEndIfNew && start != null) {
            offset = Long.parseLong(start);
        } else if (atEndIfNew) {
            offset = GetMaxOffset.Answer.from(
                            wire.call(queue.broker(), new GetMaxOffset(queue.topic(), queue.id(), true))
                                    .ext())
                    .offset();
        }
        offsets.put(queue, offset);
        return offset;
    }

    /** Apache RocketMQ's lite pull consumer checks the offset against the queue's end first. */
    public void seek(QueueRef queue, long offset) {
        wire.call(queue.broker(), new GetMaxOffset(queue.topic(), queue.id(), true));
        offsets.put(queue, offset);
    }

    public Pulled pull(QueueRef queue, int max) {
        for (int redirects = 0; redirects < MAX_REDIRECTS; redirects++) {
            long from = offsets.get(queue);
            PullMessage request = new PullMessage(
                    polling,
                    group,
                    queue.topic(),
                    queue.id(),
                    from,
                    max,
                    polling ? PullMessage.SUBSCRIPTION : 0,
                    0,
                    0,
                    polling ? "*" : null,
                    1,
                    Subscription.TAG,
                    null);
            Command response = wire.call(
                    queue.broker(),
                    request,
                    ResponseCode.PULL_NOT_FOUND,
                    ResponseCode.PULL_RETRY_IMMEDIATELY,
                    ResponseCode.PULL_OFFSET_MOVED);
            offsets.put(queue, PullMessage.Answer.from(response.ext()).nextOffset());
            if (response.code() == ResponseCode.SUCCESS) {
                return new Pulled(
                        from,
                        Messages.deliveries(
                                queue.broker(), response, record -> Long.toString(record.physicalOffset())));
            }
            if (response.code() == ResponseCode.PULL_NOT_FOUND && offsets.get(queue) == from) {
                return new Pulled(from, List.of());
            }
        }
        throw Rule.PULL.broken("the pull was redirected " + MAX_REDIRECTS + " times, last to " + offsets.get(queue));
    }

    /** Returns whether the broker has stored the offset. */
    public boolean commit(QueueRef queue) {
        return tool.commit(group, queue, offsets.get(queue));
    }

    public void sendBack(Delivery delivery, boolean giveUp) {
        wire.call(
                delivery.queue().broker(),
                new SendBack(Long.parseLong(delivery.handle()), group, giveUp ? -1 : 0, null, null, false, null));
    }
}
