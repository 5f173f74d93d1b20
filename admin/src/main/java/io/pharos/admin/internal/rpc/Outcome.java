package io.pharos.admin.internal.rpc;

/**
 * The result of an operation on one server.
 *
 * @param target a broker name or a name server address
 * @param detail what was done, or the cause of the failure
 */
public record Outcome(String target, boolean ok, String detail) {}
