package io.pharos.broker.consume.lane;

import static java.util.Objects.requireNonNull;

import io.pharos.protocol.message.MessageRecord;
import org.jspecify.annotations.Nullable;

/** Explains to a trace which lane has got a message. */
public record LaneTraces(LaneQueues queues) {
    /**
     * What lanes mean for one group and one message.
     *
     * @param isOwn whether the group's offset tells the message's state
     */
    public record Explanation(boolean isOwn, String reason) {}

    /** Null if lanes have no bearing on it. */
    public @Nullable Explanation explain(String group, MessageRecord record) {
        Ownership owners = queues.table().of(queues.baseOf(group), record.topic());
        LaneMessage message = LaneMessage.of(record);
        Period period = owners.periodAt(message.logOffset(), message);
        boolean isBase = group.equals(owners.base());
        if (period == null) {
            return isBase
                    ? null
                    : new Explanation(
                            false, "group " + owners.base() + " got it, because no lane that was open then selects it");
        }
        String reason = "lane " + period.lane() + " got it, because "
                + requireNonNull(period.ruleAt(message.logOffset())).reason();
        if (period.isUnsettled()) {
            return new Explanation(group.equals(owners.ownerOf(message)), reason);
        }
        return period.handBack().contains(message)
                ? new Explanation(
                        isBase && !period.handBack().byCopy(), reason + ", and handed it back to " + owners.base())
                : new Explanation(group.equals(period.lane()), reason);
    }
}
