package io.pharos.broker.pop.internal;

import io.pharos.broker.state.internal.Decoder;
import io.pharos.broker.state.internal.Encoder;

/** A consumer group in a queue. */
public record GroupQueue(String group, String topic, int queueId) {
    static GroupQueue read(Decoder in) {
        return new GroupQueue(in.text(), in.text(), (int) in.number());
    }

    Encoder write(Encoder out) {
        return out.text(group).text(topic).number(queueId);
    }

    GroupTopic groupTopic() {
        return new GroupTopic(group, topic);
    }
}
