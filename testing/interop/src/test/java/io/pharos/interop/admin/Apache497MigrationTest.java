package io.pharos.interop.admin;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Release;
import io.pharos.suite.internal.Tags;
import org.junit.jupiter.api.Tag;

@Tag(Tags.SOAK)
class Apache497MigrationTest extends MigrationCases {
    Apache497MigrationTest() {
        super(Broker.Kind.OLD_STOCK, NameServer.Kind.STOCK, Release.V4_9_7);
    }
}
