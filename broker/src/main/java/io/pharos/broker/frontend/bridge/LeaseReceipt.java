package io.pharos.broker.frontend.bridge;

import io.pharos.protocol.broker.AckMessage;

/** Names a delivery that a front end has passed to its client. */
public interface LeaseReceipt {
    /** The topic that the client has named. */
    String topic();

    /** The request that acknowledges it. */
    AckMessage ack();

    String brokerName();
}
