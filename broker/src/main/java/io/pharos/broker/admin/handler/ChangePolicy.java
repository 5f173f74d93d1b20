package io.pharos.broker.admin.handler;

import io.pharos.remoting.Exchange;

/** Decides whether the sender of a request may create or change topics or groups. Thread-safe. */
@FunctionalInterface
public interface ChangePolicy {
    /**
     * Called before the changes are stored, while no others can be made.
     *
     * @param created number of new entries
     * @throws io.pharos.protocol.frame.RequestFailed when the sender may not make them
     */
    void check(Exchange exchange, int created, boolean changesExisting);
}
