package io.pharos.broker.retention.tier;

import io.pharos.base.Clock;
import io.pharos.broker.MasterLog;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.store.Appended;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.replica.ReplicaLog;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.TierPools;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A replica with a real store and state log, whose tier works only when a test steps it. */
final class TierNode implements AutoCloseable {
    volatile String formerName = "";

    static final int SEGMENT_BYTES = 65_536;

    final MasterLog log;
    final Map<String, Duration> retentions = new HashMap<>();
    Tier tier;
    Site site = new Site("10.0.0.1:/store", List.of("10.0.0.1:9876", "10.0.0.2:9876"));

    private final ObjectStore objects;
    private final Clock clock;
    private final TierSettings settings;

    TierNode(Path directory, ObjectStore objects, Clock clock, String brokerName, Duration readWait)
            throws IOException {
        this.objects = objects;
        this.clock = clock;
        settings = new TierSettings(
                "cluster",
                brokerName,
                Duration.ofMinutes(15),
                2 * SEGMENT_BYTES,
                true,
                false,
                1 << 20,
                readWait,
                () -> BackupSettings.NONE,
                () -> formerName,
                () -> site);
        log = new MasterLog(directory, clock).withSegmentBytes(SEGMENT_BYTES);
        restart();
    }

    /** Starts as the master, after a stop without snapshots. */
    void restart() throws IOException {
        if (tier != null) {
            tier.close();
        }
        tier = log.start(() -> {
            Tier next = new Tier(
                    settings,
                    log.store(),
                    log.state(),
                    objects,
                    topic -> retentions.getOrDefault(topic, Duration.ofDays(3)).toMillis(),
                    MemoryAccount.unlimited(),
                    new TierPools(),
                    clock);
            log.state().register(next.state());
            log.role().register(next);
            return next;
        });
    }

    void follow() {
        log.store().log().fence("slave");
        log.state().follow();
        log.role().becomeSlave();
    }

    void lead() throws IOException {
        log.state().lead();
        log.state().catchUp();
        log.store().log().fence(null);
        log.role().becomeMaster();
    }

    /** Copies what this slave lacks. */
    void replicate(TierNode master) throws IOException {
        ReplicaLog own = log.store().log();
        ByteBuffer bytes = ByteBuffer.allocate(SEGMENT_BYTES);
        while (own.end() < master.log.store().logEnd()) {
            master.log.store().log().read(own.end(), bytes.clear());
            own.append(own.end(), bytes.flip());
        }
        log.state().catchUp();
    }

    ObjectCatalog catalog() {
        return ((TierState) tier.state()).catalog();
    }

    Appended send(String topic, int queueId, String body) {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(body);
        return log.store()
                .append(new Message(topic, queueId, 0, 0, 0, Host.parse("127.0.0.1:1"), 0, 0, "", bytes), true)
                .join();
    }

    /** Uploads and deletes all that it can. */
    void work() {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = tier.step(true);
        }
    }

    @Override
    public void close() {
        tier.close();
        log.close();
    }
}
