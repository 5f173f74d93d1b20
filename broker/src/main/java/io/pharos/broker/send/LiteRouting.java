package io.pharos.broker.send;

import io.pharos.broker.send.internal.LiteAdmission;
import io.pharos.broker.state.internal.Origin;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.Appended;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Hands the messages that name a lite topic to that feature. Thread-safe. */
final class LiteRouting {
    private volatile @Nullable LiteAdmission admission;

    void admitBy(LiteAdmission target) {
        admission = target;
    }

    /** A quick test that most messages fail. */
    static boolean mayApply(String properties) {
        return properties.contains(LiteTopics.PROPERTY) || properties.contains(LiteTopics.DISPATCH);
    }

    /** The message as it is to be stored. {@code isDeferred} is whether it is transactional or delayed. */
    Message apply(Message message, TopicConfig topic, boolean isDeferred) {
        if (MessageProperties.get(message.properties(), LiteTopics.DISPATCH) != null) {
            throw Sending.illegal("only the broker sets the property " + LiteTopics.DISPATCH
                    + "; to send to a lite topic, set " + LiteTopics.PROPERTY);
        }
        String name = MessageProperties.get(message.properties(), LiteTopics.PROPERTY);
        LiteAdmission target = admission;
        if (name == null || name.isEmpty() || topic.name().startsWith(Names.DEAD_LETTERS)) {
            return message;
        }
        if (isDeferred) {
            throw Sending.illegal("a message of a lite topic cannot be transactional or delayed");
        }
        if (target == null) {
            throw Sending.illegal(LiteTopics.notAParent(topic.name()));
        }
        return target.admit(message, name, topic);
    }

    void checkRetry(String retryTopic) {
        LiteAdmission target = admission;
        if (target != null) {
            target.checkRetry(retryTopic.substring(Names.RETRY.length()));
        }
    }

    static boolean isMarked(Message message) {
        return Origin.LITE.source(message.preparedOffset()) >= 0;
    }

    CompletableFuture<Appended> append(List<Message> messages, boolean wait) {
        return Objects.requireNonNull(admission).append(messages, wait);
    }
}
