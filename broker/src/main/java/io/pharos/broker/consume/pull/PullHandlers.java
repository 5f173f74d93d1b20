package io.pharos.broker.consume.pull;

import io.pharos.protocol.broker.PullMessage;
import io.pharos.remoting.RequestTable;

/** Handles pull requests. */
public final class PullHandlers {
    private final Pulling pulling;

    public PullHandlers(Pulling pulling) {
        this.pulling = pulling;
    }

    /** Registers the handlers. They run on the event loop, and move to another thread for disk reads. */
    public void enter(RequestTable.Builder table) {
        table.onEventLoop(PullMessage.SPEC, pulling::pull).onEventLoop(PullMessage.LITE, pulling::pull);
    }
}
