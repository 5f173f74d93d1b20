package io.pharos.interop.admin;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.Release;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

@EnabledIfSystemProperty(named = "long.runs", matches = "true")
class Apache497AdminTest extends ApacheBrokerCases {
    Apache497AdminTest() {
        super(Broker.Kind.OLD_STOCK, Release.V4_9_7);
    }
}
