package io.pharos.broker.send.delay;

import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendStage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Moves a message with a delay level to the delay topic. */
public final class DelayStage implements SendStage {
    private final Supplier<WaitingRoom> mapping;

    public DelayStage(Supplier<WaitingRoom> mapping) {
        this.mapping = mapping;
    }

    @Override
    public Position position() {
        return Position.DELAY;
    }

    @Override
    public List<String> properties() {
        return List.of(MessageProperties.DELAY);
    }

    @Override
    public Deferral deferral(String properties, int sysFlag) {
        return mapping.get().isDelayed(properties) ? Deferral.DELAYED : Deferral.NONE;
    }

    @Override
    public CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        return next.store(
                send.request().batch() ? messages : List.of(mapping.get().enter(messages.get(0))));
    }
}
