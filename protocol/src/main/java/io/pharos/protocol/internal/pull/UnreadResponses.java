package io.pharos.protocol.internal.pull;

/** Marks a pull that got code 20 and its own offset, because its connection has too many unread responses. */
public final class UnreadResponses {
    public static final String REMARK = "UNREAD_RESPONSES";

    private UnreadResponses() {}
}
