package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNullElse;

import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one broker process reports about itself. */
public record Report(BrokerRuntime runtime, KeyValues config, int permission, Stats stats) {
    /** The figures that the tools show. A null value is unknown. {@code featureLevel} is the one that its group uses. */
    public record Stats(
            String version,
            String permission,
            long uptimeSeconds,
            @Nullable Long inPerSecond,
            @Nullable Long outPerSecond,
            @Nullable Integer diskPercent,
            @Nullable Build build,
            @Nullable Integer featureLevel,
            @Nullable Long commitLogOffset,
            boolean writable,
            @Nullable String storeProblem) {}

    /** Throws if the broker does not respond. */
    public static Report read(BrokerClient process, boolean isMaster) {
        BrokerRuntime runtime = process.runtime();
        KeyValues config = process.config();
        int permission = config.get(BrokerClient.PERMISSION_KEY, Integer::parseInt);
        Stats stats = new Stats(
                runtime.isPharos() ? "Pharos" : runtime.stats().get("brokerVersionDesc", text -> text),
                Permissions.format(permission),
                runtime.uptime().toSeconds(),
                runtime.rate("putTps"),
                runtime.rate("getTransferredTps", "getTransferedTps"),
                runtime.diskPercent(),
                runtime.build(),
                runtime.featureLevel(),
                LogSummary.number(runtime.stats().values(), "commitLogMaxOffset"),
                isMaster && Permissions.canWrite(permission),
                runtime.storeProblem());
        return new Report(runtime, config, permission, stats);
    }

    /** Why the broker has not applied all cluster-wide changes; null if nothing keeps it from that. */
    public @Nullable String behind() {
        return text(GetCatalogStatus.BEHIND_KEY);
    }

    /** Whether a missed change waits for an operator. */
    public boolean hasConflicts() {
        return text(GetCatalogStatus.CONFLICTS_KEY) != null;
    }

    @Nullable
    String text(String key) {
        return runtime.stats().values().get(key);
    }

    @Nullable
    Long number(String key) {
        return LogSummary.number(runtime.stats().values(), key);
    }

    /** Empty with fixed roles. Apache RocketMQ names its controllers only in its configuration. */
    public List<String> controllers() {
        String list = !runtime.isPharos() && config.isTrue("enableControllerMode")
                ? config.values().get("controllerAddr")
                : text(RuntimeKeys.CONTROLLER_ADDR);
        return ControllerAdmin.addresses(requireNonNullElse(list, ""));
    }

    /** Leaves out the configuration, which may contain secrets. */
    @Override
    public String toString() {
        return stats.toString();
    }
}
