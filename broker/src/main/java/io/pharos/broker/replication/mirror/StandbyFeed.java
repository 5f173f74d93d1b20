package io.pharos.broker.replication.mirror;

import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.replication.stream.LogSender;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.SlaveSession;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.replication.Epoch;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a master's confirmed records to its standbys, and tracks their lag. It has a thread of its own, so that a standby
 * that reads old records from the disk delays no acknowledgement of a slave. Thread-safe.
 */
public final class StandbyFeed {
    /** A switch holds sends until a standby has the seal, so it needs standbys that are this close. */
    static final Duration READY_LAG = Duration.ofSeconds(1);

    private static final long SAMPLE_NANOS = Duration.ofMillis(20).toNanos();
    private static final int MAX_SAMPLES = 2_048;

    private final ReplicaContext context;
    private final LogSender sender;
    private volatile @Nullable Progress progress;

    /**
     * A standby that has connected to this master.
     *
     * @param acknowledged negative before its first report
     * @param completeNanos the latest time at which it is known to have had every confirmed record; null for none
     */
    public record Standby(
            SlaveSession.Slave slave,
            boolean connected,
            long acknowledged,
            @Nullable Long completeNanos) {}

    /** The standbys of one mastership. */
    private final class Progress {
        final long sinceNanos = context.nowNanos();
        final Map<String, Standby> standbys = new ConcurrentHashMap<>();

        /** For earlier confirm offsets, the last time at which they were current. Owned by the feed's thread. */
        private final TreeMap<Long, Long> samples = new TreeMap<>();

        private long sampledNanos = sinceNanos - SAMPLE_NANOS;

        void update() {
            long confirmed = context.log().confirmed();
            sample(confirmed);
            Set<String> connected = new HashSet<>();
            for (SlaveSession session : sender.sessions()) {
                String address = session.slave().address();
                connected.add(address);
                Standby before = standbys.get(address);
                Long complete = completeNanos(session, confirmed);
                standbys.put(
                        address,
                        new Standby(
                                session.slave(),
                                true,
                                session.acknowledged() > 0 || before == null
                                        ? orUnknown(session.acknowledged())
                                        : before.acknowledged,
                                complete == null && before != null ? before.completeNanos : complete));
            }
            standbys.replaceAll((address, standby) -> connected.contains(address)
                    ? standby
                    : new Standby(standby.slave, false, standby.acknowledged, standby.completeNanos));
        }

        private static long orUnknown(long acknowledged) {
            return acknowledged > 0 ? acknowledged : -1;
        }

        private @Nullable Long completeNanos(SlaveSession session, long confirmed) {
            if (session.acknowledged() == 0) {
                return null;
            }
            if (session.acknowledged() >= confirmed) {
                return session.heardNanos();
            }
            Map.Entry<Long, Long> sample = samples.floorEntry(session.acknowledged());
            return sample == null ? null : Long.valueOf(Math.min(sample.getValue(), session.heardNanos()));
        }

        private void sample(long confirmed) {
            long now = context.nowNanos();
            if (now - sampledNanos < SAMPLE_NANOS) {
                return;
            }
            sampledNanos = now;
            samples.put(confirmed, now);
            if (samples.size() > MAX_SAMPLES) {
                // Every second one of the older half goes, so that old times get coarse and new ones stay exact.
                List<Long> offsets = List.copyOf(samples.keySet());
                for (int i = 1; i < MAX_SAMPLES / 2; i += 2) {
                    samples.remove(offsets.get(i));
                }
            }
        }
    }

    /**
     * Creates a stopped feed.
     *
     * @param context with the feed's thread as its loop
     * @param timeout silence after which a session is closed
     */
    public StandbyFeed(ReplicaContext context, Duration timeout) {
        this.context = context;
        sender = LogSender.forStandbys(context, timeout);
    }

    public LogSender sender() {
        return sender;
    }

    public void start(long epoch, List<Epoch> epochs) {
        Progress next = new Progress();
        progress = next;
        sender.start(epoch, epochs, next::update);
    }

    public void stop() {
        progress = null;
        sender.stopFromOtherThread();
    }

    /** The standbys that have connected to this master, by address. */
    public Map<String, Standby> standbys() {
        Progress now = progress;
        return now == null ? Map.of() : Map.copyOf(now.standbys);
    }

    public boolean isLeading() {
        return progress != null;
    }

    /** Whether a standby has every record that was confirmed until this long ago. */
    public boolean hasStandbyWithin(Duration lag) {
        Progress now = progress;
        if (now != null) {
            for (Standby standby : now.standbys.values()) {
                if (isWithin(standby, lag)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isWithin(Standby standby, Duration lag) {
        Long complete = standby.completeNanos;
        return complete != null && context.nowNanos() - complete <= lag.toNanos();
    }

    /** The addresses of a region's standbys that could take over at once. */
    List<String> readyIn(String region) {
        return standbys().values().stream()
                .filter(standby -> standby.connected
                        && standby.slave.standbyRegion().equals(region)
                        && isWithin(standby, READY_LAG))
                .map(standby -> standby.slave.address())
                .toList();
    }

    /** The lag of the standby at an address, which need not have connected. */
    public GetMirrorStatus.Standby lagOf(String address, String region) {
        Progress now = progress;
        Standby standby = now == null ? null : now.standbys.get(address);
        long bytes = standby == null || standby.acknowledged < 0
                ? -1
                : Math.max(0, context.log().confirmed() - standby.acknowledged);
        Long since = standby == null ? null : standby.completeNanos;
        long nanos = now == null ? 0 : context.nowNanos() - requireNonNullElse(since, now.sinceNanos);
        // An idle standby reports only a few times a second.
        boolean current = bytes == 0 && nanos < READY_LAG.toNanos();
        return new GetMirrorStatus.Standby(
                address,
                region,
                standby != null && standby.connected,
                bytes,
                current ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
