package io.pharos.interop.admin;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.Release;
import io.pharos.suite.internal.Tags;
import org.junit.jupiter.api.Tag;

@Tag(Tags.INTEGRATION)
class Apache497AdminTest extends ApacheBrokerCases {
    Apache497AdminTest() {
        super(Broker.Kind.OLD_STOCK, Release.V4_9_7);
    }
}
