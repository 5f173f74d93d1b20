package io.pharos.protocol.broker;

/** Response codes of pop requests. Source: Apache RocketMQ's {@code ResponseCode}. */
public final class PopCodes {
    /** The receipt names no message that its sender holds. */
    public static final int NO_MESSAGE = 208;

    /** Too many long polls or unacknowledged messages. */
    public static final int POLLING_FULL = 209;

    /** No message arrived within the poll time. */
    public static final int POLLING_TIMEOUT = 210;

    private PopCodes() {}
}
