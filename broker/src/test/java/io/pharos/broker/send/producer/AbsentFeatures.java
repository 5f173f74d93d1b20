package io.pharos.broker.send.producer;

import io.pharos.broker.core.message.LiteFormat;
import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Stands in for a broker's transactions, timers and lite topics, and refuses their messages. */
public final class AbsentFeatures implements SendStage {
    @Override
    public List<String> properties() {
        return List.of(MessageProperties.HALF, TimerFormat.PROPERTY_PREFIX, LiteTopics.PROPERTY, LiteTopics.DISPATCH);
    }

    @Override
    public boolean concerns(SendMessage request, TopicConfig topic) {
        return TransactionFormat.isPrepared(request.sysFlag());
    }

    @Override
    public Deferral deferral(String properties, int sysFlag) {
        if (TransactionFormat.isHalf(properties, sysFlag)) {
            return Deferral.TRANSACTIONAL;
        }
        return TimerFormat.isTimed(properties, DelayLevels.DEFAULT) ? Deferral.DELAYED : Deferral.NONE;
    }

    @Override
    public void checkBatch(SendMessage request) {
        LiteFormat.checkBatch(request.properties());
    }

    @Override
    public Message admit(Message message, TopicConfig topic, boolean isDeferred) {
        if (!SendChecks.isRetry(topic) && LiteFormat.nameOf(message, isDeferred) != null) {
            throw SendChecks.illegal(LiteTopics.notAParent(topic.name()));
        }
        return message;
    }

    @Override
    public CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        if (send.isTransactional() && !SendChecks.isRetry(send.topic())) {
            throw refusal("transactional");
        }
        if (TimerFormat.isTimed(messages.get(0).properties(), DelayLevels.DEFAULT)) {
            throw refusal("timed");
        }
        return next.store(messages);
    }

    private static RequestFailed refusal(String kind) {
        return new RequestFailed(
                ResponseCode.NO_PERMISSION,
                "this broker does not accept " + kind + " messages; send it to a broker that does");
    }
}
