package io.pharos.admin.internal.storage;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.internal.storage.VerifyTier;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and verifies the storage of masters. */
public final class StorageAdmin {
    private final AdminClient client;

    public StorageAdmin(AdminClient client) {
        this.client = client;
    }

    /** One broker's status. */
    public record Status(String broker, StorageStatus storage) {}

    /** One broker's verification; {@code result} is null if it has no tiered storage. */
    public record Verification(String broker, VerifyTier.@Nullable Answer result) {
        public boolean isIntact() {
            return result == null || result.missing() + result.corrupt() == 0;
        }
    }

    /** Empty for Apache RocketMQ. */
    public static Optional<StorageStatus> read(BrokerClient broker, @Nullable String topic, int maxTopics) {
        return broker.client()
                .find(
                        broker.ref().address(),
                        new GetStorageStatus(topic, maxTopics),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        StorageStatus::decode);
    }

    private static StorageStatus require(BrokerClient broker, @Nullable String topic, int maxTopics) {
        return read(broker, topic, maxTopics)
                .orElseThrow(() -> AdminException.rejected(
                        broker.name() + " does not report its storage, because it runs Apache RocketMQ"));
    }

    /** What an operator who retires a broker must know about its tiered storage; empty if the local disk has every message. */
    public static Optional<String> tierWarning(BrokerClient broker, KeyValues config) {
        if (!config.has("tieredStoreUrl")) {
            return Optional.empty();
        }
        return read(broker, null, 0)
                .map(StorageStatus::tier)
                .filter(tier -> tier.tierOnlyMessages() > 0)
                .map(
                        tier -> tier.tierOnlyMessages() + " messages exist only in tiered storage " + tier.url()
                                + ". Only " + broker.name()
                                + " can read them, Apache RocketMQ cannot, and nothing deletes them while it is stopped; see 'pharos storage status'");
    }

    /** Whether a topic's {@code reserve.time} is without effect on its broker, and would expire messages early on another one. */
    public static boolean wouldShortenRetention(BrokerClient source, TopicConfig topic, long targetHours) {
        long hours = ReserveTime.hoursOf(topic);
        return hours != ReserveTime.DEFAULT
                && hours < targetHours
                && read(source, topic.name(), 1)
                        .map(status -> status.topics().stream().anyMatch(StorageStatus.Topic::inherited))
                        .orElse(true);
    }

    public Partial<List<Status>> status(Scope scope, @Nullable String topic, int maxTopics) {
        return Survey.of(client, scope, broker -> new Status(broker.name(), require(broker, topic, maxTopics)))
                .map(all -> List.copyOf(all.values()));
    }

    public Partial<List<Verification>> verify(Scope scope, boolean deep) {
        return Survey.of(
                        client,
                        scope,
                        broker -> new Verification(
                                broker.name(),
                                require(broker, null, 0).tier() == null
                                        ? null
                                        : broker.read(new VerifyTier(deep), VerifyTier.Answer::decode)))
                .map(all -> List.copyOf(all.values()));
    }
}
