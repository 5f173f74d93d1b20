package io.pharos.broker.consume.lane;

import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.Resetter;
import java.io.IOException;
import java.util.Map;

/**
 * Moves the offsets of lanes and base groups. Blocks.
 *
 * @param resets makes running consumers follow a reset
 */
public record LaneOffsets(Offsets offsets, OwedMessages owed, Resetter.Listener resets) {
    /** Moves a lane that is owed nothing to the end of a topic. */
    void skipAll(String lane, String topic) throws IOException {
        for (GroupQueue queue : owed.queuesOf(lane, topic)) {
            advance(queue, owed.endOf(queue));
        }
        offsets.note();
    }

    void advance(GroupQueue queue, long offset) throws IOException {
        LaneLog.join(owed.finishBefore(queue, offset));
        offsets.commit(queue.group(), queue.topic(), queue.queueId(), offset);
    }

    /** Also moves the running consumers. {@code targets} are by queue id. */
    void reset(String group, String topic, Map<Integer, Long> targets) {
        if (!targets.isEmpty()) {
            offsets.reset(group, topic, targets);
            resets.reset(group, topic, targets.keySet());
        }
    }
}
