package io.pharos.broker.send.timer;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.StateTopic;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The state records of the {@link TimerTable}. */
public final class TimerRecords {
    private static final int REMOVAL = 1;
    private static final int CANCELLATION = 2;

    private TimerRecords() {}

    /**
     * The state record that removes claimed timers without delivering them.
     *
     * @param topics for each timer, the topic in which it is counted; empty for none
     */
    static byte[] removal(Map<TimerKey, String> topics) {
        Encoder out = new Encoder().int8(REMOVAL);
        topics.forEach(
                (key, topic) -> out.int64(key.dueMillis()).int64(key.id()).shortText(topic));
        return out.toBytes();
    }

    /** The state record that removes the timer of a name, if one is pending. It needs {@link TimerNames#FEATURE_LEVEL}. */
    static byte[] cancellation(TimerName name) {
        return new Encoder()
                .int8(CANCELLATION)
                .shortText(name.topic())
                .shortText(name.text())
                .toBytes();
    }

    /** Visits the log offsets of the timed messages that a record removes without a delivery, as a recall does, or the name that it cancels. */
    public static void forEachRemoved(MessageRecord record, LongConsumer visitor, Consumer<TimerName> cancelled) {
        ByteBuffer change = StateTopic.changeOf(TimerTable.NAME, record);
        if (change != null) {
            read(change, (key, topic) -> visitor.accept(key.id()), cancelled);
        }
    }

    static void read(ByteBuffer change, BiConsumer<TimerKey, String> visitor, Consumer<TimerName> cancelled) {
        Decoder in = new Decoder(change);
        if (in.kind("timer", REMOVAL, CANCELLATION) == CANCELLATION) {
            cancelled.accept(new TimerName(in.shortText(), in.shortText()));
            return;
        }
        while (in.hasMore()) {
            visitor.accept(new TimerKey(in.int64(), in.int64()), in.shortText());
        }
    }
}
