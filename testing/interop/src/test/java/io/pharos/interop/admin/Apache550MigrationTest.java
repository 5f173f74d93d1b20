package io.pharos.interop.admin;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Release;
import io.pharos.suite.internal.Tags;
import org.junit.jupiter.api.Tag;

@Tag(Tags.INTEGRATION)
class Apache550MigrationTest extends MigrationCases {
    Apache550MigrationTest() {
        super(Broker.Kind.STOCK, NameServer.Kind.PHAROS, Release.V5_5_0);
    }
}
