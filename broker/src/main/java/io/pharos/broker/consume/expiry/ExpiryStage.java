package io.pharos.broker.consume.expiry;

import io.pharos.base.Clock;
import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.SendStage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.mirror.ReadSavedTail;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Gives each message of a topic with expiry its time to live, and refuses one that cannot apply. */
final class ExpiryStage implements SendStage {
    /** These move stored messages, which keep their time to live, and which nobody could correct. */
    private static final Set<String> TOOLS = Set.of(Deduplication.TOOLS_GROUP, ReadSavedTail.RESEND_GROUP);

    private final ExpiringTopics topics;
    private final Clock clock;

    ExpiryStage(ExpiringTopics topics, Clock clock) {
        this.topics = topics;
        this.clock = clock;
    }

    @Override
    public List<String> properties() {
        return List.of(TimeToLive.PREFIX);
    }

    @Override
    public boolean concerns(SendMessage request, TopicConfig topic) {
        return topics.contains(topic.name());
    }

    @Override
    public void checkBatch(SendMessage request) {
        if (MessageProperties.get(request.properties(), TimeToLive.REQUESTED) != null) {
            throw SendChecks.illegal("a batch has no time to live; set " + TimeToLive.REQUESTED + " on its messages");
        }
    }

    /** The stages that store follow this one, so a refusal stores nothing. */
    @Override
    public CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        long limit = TimeToLive.millisOf(send.topic());
        boolean isMoved = TOOLS.contains(send.request().producerGroup());
        List<Message> stamped = new ArrayList<>(messages.size());
        for (Message message : messages) {
            String properties = SendChecks.isRetry(send.topic())
                    ? ofCopy(message)
                    : ofNew(message.properties(), send.topic(), limit, isMoved);
            stamped.add(SendStage.rewritten(message, message.queueId(), properties));
        }
        boolean isRequested =
                messages.stream().anyMatch(message -> message.properties().contains(TimeToLive.REQUESTED));
        return isRequested ? next.store(stamped).thenApply(ExpiryStage::confirming) : next.store(stamped);
    }

    /** Apache RocketMQ's consumers copy a message themselves if a send-back fails. Its time then counts from that failure. */
    private String ofCopy(Message copy) {
        Map<String, String> properties = MessageProperties.parse(copy.properties());
        if (copy.topic().startsWith(Names.DEAD_LETTERS)) {
            TimeToLive.clear(properties);
        } else if (properties.containsKey(TimeToLive.APPLIED)) {
            properties.putIfAbsent(TimeToLive.START, Long.toString(clock.wallMillis()));
        }
        String text = MessageProperties.format(properties);
        return text.getBytes(StandardCharsets.UTF_8).length <= MessageProperties.MAX_BYTES ? text : copy.properties();
    }

    private static String ofNew(String sent, TopicConfig topic, long limit, boolean isMoved) {
        String kept = sent;
        long ttl = limit;
        if (sent.contains(TimeToLive.PREFIX)) {
            Map<String, String> properties = MessageProperties.parse(sent);
            String requested = properties.remove(TimeToLive.REQUESTED);
            long earlier = TimeToLive.number(properties.get(TimeToLive.APPLIED));
            if (isMoved) {
                ttl = earlier > 0 ? earlier : limit;
            } else if (requested != null) {
                ttl = checked(requested, topic, limit);
            }
            TimeToLive.clear(properties);
            kept = MessageProperties.format(properties);
        }
        if (limit == 0) {
            return kept;
        }
        StringBuilder text = MessageProperties.open(kept, TimeToLive.APPLIED.length() + 16);
        MessageProperties.append(text, TimeToLive.APPLIED, Long.toString(ttl));
        return text.toString();
    }

    private static long checked(String requested, TopicConfig topic, long limit) {
        String problem = TimeToLive.problemOf(requested, topic.name(), limit);
        if (problem != null) {
            throw SendChecks.illegal(problem);
        }
        return TimeToLive.number(requested);
    }

    private static Reply confirming(Reply reply) {
        ExtFields.Builder fields = ExtFields.builder();
        reply.ext().forEach(fields::put);
        return new Reply(
                reply.code(),
                reply.remark(),
                fields.put(TimeToLive.APPLIED_FIELD, true).build(),
                reply.body());
    }
}
