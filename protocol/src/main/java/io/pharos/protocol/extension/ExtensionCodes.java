package io.pharos.protocol.extension;

/** Response codes that Apache RocketMQ does not have. They are sent only to peers that opt in. */
public final class ExtensionCodes {
    /** The client's revision is current. The response has header fields but no body. */
    public static final int ROUTE_UNCHANGED = 31_090;

    private ExtensionCodes() {}
}
