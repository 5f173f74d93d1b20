package io.pharos.broker.admin.handler;

import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.settings.ApacheSettings;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.settings.ReplicatedSettings;
import io.pharos.broker.core.settings.SettingsFile;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.replication.replica.ReplicationFeature;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.route.Permission;
import io.pharos.remoting.RequestTable;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows and updates the configuration, and shares the updates with the group's other replicas. */
public final class SettingsFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsFeature.class);

    private final LiveConfig config;
    private final NameServers nameServers;
    private final ReplicatedSettings shared;

    /** A copy, so that the runtime info never waits for an update. */
    private volatile List<String> changedKeys = List.of();

    public SettingsFeature(
            FeatureContext context, StateLog state, NameServers nameServers, ReplicationFeature replication) {
        config = context.config();
        this.nameServers = nameServers;
        shared = new ReplicatedSettings(
                config.store(), state, context.backgroundExecutor(), replication.peers(), replication::masterAddress);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(shared);
        declareWayBack(broker);
        broker.masterService(shared);
        // A slave forwards the keys of the group, and applies those of its machine.
        RequestTable.Builder table = broker.requests(
                query(GetBrokerConfig.SPEC),
                operator(UpdateBrokerConfig.SPEC, Action.UPDATE).onAnyReplica());
        new ConfigHandlers(config.store(), shared::update, nameServers::announced)
                .enter(table, broker.pool(Pool.ADMIN));
        broker.metrics(metrics -> metrics.gauge(
                "rocketmq_broker_permission",
                "What the broker may be used for: 4 reading, 2 writing, 6 both.",
                config.permission()::announced));
        broker.onRecover(shared::enforceOrLog);
        broker.onStart(this::warnIfReadOnly);
        broker.onStart(() -> changedKeys = shared.changedKeys());
        broker.onConfigure(next -> changedKeys = shared.changedKeys());
        broker.runtimeInfo(() -> changedKeys.isEmpty()
                ? Map.of()
                : Map.of(RuntimeKeys.CHANGED_SETTINGS, String.join("\n", changedKeys)));
    }

    private void declareWayBack(Contributions broker) {
        SettingsFile file = new SettingsFile(config.store());
        String readOnly = ", because the broker cannot write to a configuration file; add them to it";
        broker.wayBack(shared.wayBack()
                .checking(
                        GetWayBack.Kind.STEP,
                        () -> WayBack.phrase(
                                "the run-time settings ", file.isWritable() ? file.missingUpdates() : List.of(), ""))
                .checking(
                        GetWayBack.Kind.STEP,
                        () -> WayBack.phrase(
                                "the settings ",
                                file.isWritable() ? file.missingRequired() : List.of(),
                                ", which Apache RocketMQ needs"))
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> WayBack.phrase(
                                "the run-time settings ",
                                file.isWritable() ? List.of() : file.missingUpdates(),
                                readOnly))
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> WayBack.phrase(
                                "the settings that Apache RocketMQ needs, ",
                                file.exists() && !file.isWritable() ? file.missingRequired() : List.of(),
                                readOnly))
                .handingOver(file::write));
        broker.wayBack(WayBack.ends(
                        "Allow lists, `credentialsFile` and TLS",
                        "They are ignored, except for the servers' credential. Set TLS by system properties.")
                .naming(() -> new ApacheSettings(config.get()).ignoredProtections()));
    }

    private void warnIfReadOnly() {
        int permission = config.permission().announced();
        if ((permission & Permission.WRITE) == 0) {
            LOG.warn(
                    "messages are refused because of brokerPermission permission=[{}] toTakeThem=[{}]",
                    permission,
                    "mqadmin updateBrokerConfig -b " + config.get().address() + " -k brokerPermission -v 6");
        }
    }
}
