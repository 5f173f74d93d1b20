package io.pharos.app.generated.client;

import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Send;

/** The sends of one kind of client. */
public interface Producer {
    /** {@code now} is the servers' time. */
    Send.Receipt send(Send send, long now);

    /** Returns whether the broker has accepted the recall. */
    boolean recall(Deferred timer);
}
