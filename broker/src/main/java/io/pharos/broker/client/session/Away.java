package io.pharos.broker.client.session;

import io.pharos.protocol.broker.Membership;
import io.pharos.store.QueueName;
import java.util.Set;

/**
 * A consumer that was a group member when the broker stopped, and is expected to reconnect.
 *
 * @param queues the queues that it consumed
 */
public record Away(String clientId, Membership membership, Set<QueueName> queues) {
    /** Copies the queues. */
    public Away {
        queues = Set.copyOf(queues);
    }
}
