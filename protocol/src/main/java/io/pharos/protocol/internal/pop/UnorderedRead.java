package io.pharos.protocol.internal.pop;

import io.pharos.protocol.frame.Quoted;

/**
 * A group that pops from an ordered topic without order.
 *
 * @param followsGroup whether its consumer takes the order from the group's settings, as gRPC clients do
 */
public record UnorderedRead(String group, String topic, boolean followsGroup) {
    /** The group attribute that, if false, says that the group needs no order. */
    public static final String CHECK_ATTRIBUTE = "order.check";

    /** What is wrong, as a sentence without its subject. */
    public String problem() {
        return "reads the ordered topic " + Quoted.bounded(topic)
                + " without order, so the messages of one key can overtake each other";
    }

    /** What to do about it. */
    public String remedy() {
        String update = "run 'pharos group update " + Quoted.bounded(group);
        return (followsGroup ? update + " --ordered'" : "make its consumers ordered") + ", or if it needs no order, "
                + update + " --attribute " + CHECK_ATTRIBUTE + "=false'";
    }
}
