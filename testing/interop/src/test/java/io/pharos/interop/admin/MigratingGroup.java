package io.pharos.interop.admin;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.agent.WorkloadAgent;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.migration.GetMigrationStatus;
import io.pharos.protocol.internal.migration.MigrationStatus;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The broker group {@code broker-a}, with an Apache RocketMQ master and the {@code pharos} command. */
final class MigratingGroup implements AutoCloseable {
    static final String NAME = "broker-a";

    final Lab lab;
    final NameServer nameServer;
    final AdminClient client;
    final BrokerSpec spec;
    final Broker apache;

    /** The keys and values apply to the master and to its slaves. */
    MigratingGroup(Class<?> test, NameServer.Kind names, Broker.Kind kind, String... keysAndValues) {
        lab = new Lab(test, "-Drocketmq.client.rebalance.waitInterval=2000", "-Dworkload.perSecond=100");
        nameServer = lab.nameServer(names);
        client = Fixtures.client(nameServer);
        BrokerSpec all = BrokerSpec.master(NAME, nameServer.address())
                .as(kind)
                .with("messageDelayLevel", WorkloadAgent.DELAY_LEVELS);
        for (int i = 0; i < keysAndValues.length; i += 2) {
            all = all.with(keysAndValues[i], keysAndValues[i + 1]);
        }
        spec = all;
        apache = lab.broker(spec).awaitRegistered(nameServer);
    }

    /** Apache RocketMQ fails requests for its statistics until it has a first sample, a second after its start. */
    void awaitApacheStatistics() {
        apache.awaiting("its statistics")
                .until(() -> at(apache).runtime().stats().has("putTps"));
    }

    BrokerSpec slave(Broker.Kind kind, int id) {
        return spec.as(kind).slave(id).with("brokerRole", "SLAVE").with("brokerId", Integer.toString(id));
    }

    Broker startPharosSlave() {
        return awaitReady(lab.broker(slave(Broker.Kind.PHAROS, 1)));
    }

    Broker awaitReady(Broker pharos) {
        pharos.awaiting("a slave that has caught up").until(() -> stage(pharos) == MigrationStatus.Stage.READY);
        return pharos;
    }

    MigrationStatus.Stage stage(Broker pharos) {
        return status(pharos).stage();
    }

    MigrationStatus status(Broker pharos) {
        return at(pharos).read(new GetMigrationStatus(), MigrationStatus::decode);
    }

    BrokerClient at(Broker broker) {
        return new BrokerClient(client, new BrokerRef("lab", NAME, broker.address(), List.of()));
    }

    ApacheFence fence() {
        return new ApacheFence(at(apache).config().values());
    }

    /** The master's address according to the name server. */
    @Nullable
    String master() {
        return Roster.read(client).broker(NAME).ref().master();
    }

    ChildJvm start(String line) {
        return new PharosCommand(lab, nameServer).start(line);
    }

    PharosCommand.Run run(String line) throws IOException {
        return new PharosCommand(lab, nameServer).run(line);
    }

    @Override
    public void close() {
        client.close();
        lab.close();
    }
}
