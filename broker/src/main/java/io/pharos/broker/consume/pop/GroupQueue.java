package io.pharos.broker.consume.pop;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.store.QueueName;

/**
 * A consumer group in a queue.
 *
 * @param instance the number of one client of a group that broadcasts, or 0 for the whole group
 */
public record GroupQueue(String group, String topic, int queueId, int instance) {
    static final int SHARED = 0;

    /** No group has it in its name. */
    private static final char INSTANCE_MARK = '\0';

    public GroupQueue(String group, String topic, int queueId) {
        this(group, topic, queueId, SHARED);
    }

    static GroupQueue read(Decoder in) {
        return read(in.text(), in);
    }

    /** Reads what follows the first text. */
    static GroupQueue read(String owner, Decoder in) {
        int mark = owner.indexOf(INSTANCE_MARK);
        return mark < 0
                ? new GroupQueue(owner, in.text(), (int) in.number())
                : new GroupQueue(owner.substring(0, mark), in.text(), (int) in.number(), (int) in.number());
    }

    Encoder write(Encoder out) {
        return instance == SHARED
                ? out.text(group).text(topic).number(queueId)
                : out.text(group + INSTANCE_MARK).text(topic).number(queueId).number(instance);
    }

    GroupTopic groupTopic() {
        return new GroupTopic(group, topic, instance);
    }

    GroupQueue withInstance(int number) {
        return number == instance ? this : new GroupQueue(group, topic, queueId, number);
    }

    public QueueName name() {
        return new QueueName(topic, queueId);
    }
}
