package io.pharos.protocol.internal.roster;

/**
 * An extension of the response to a registration. Apache RocketMQ's name server forgets WIPE_WRITE_PERM_OF_BROKER (205) when
 * the broker restarts. Ours keeps it as a fence, and tells the broker, which warns its operator.
 */
public final class WipedPermission {
    /** Present while that fence holds. */
    public static final String FIELD = "pharosWiped";

    private WipedPermission() {}
}
