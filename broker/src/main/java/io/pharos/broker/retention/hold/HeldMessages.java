package io.pharos.broker.retention.hold;

import io.pharos.base.internal.BackgroundJob;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.retention.policy.Holds;
import io.pharos.broker.retention.policy.RetentionPolicy;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueEntry;
import io.pharos.store.QueueName;
import io.pharos.store.queue.Cutoff;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The messages from each holding group's offset on, unless they exceed the maximum age. The offsets are read for each decision, so a
 * reset or a new hold protects at once. Only the search for old messages runs in the background, and a late one keeps more. Thread-safe.
 */
final class HeldMessages implements Holds {
    private static final long SEARCH_PERIOD_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final int MAX_REPORTED = 1_000;
    private static final int MAX_DOWNLOADS = 32;

    private final Holders holders;
    private final Offsets offsets;
    private final MessageStore store;
    private final RetentionPolicy retention;
    private final BackgroundJob job = new BackgroundJob("maximum age of held messages");
    private final Map<QueueName, Search> searches = new ConcurrentHashMap<>();

    /** The result of a search for a queue's first message that is young enough. {@code begun} tells topics of one name apart. */
    private record Search(long maxAgeMillis, long begun, long cutoffMillis, long firstYoung) {}

    HeldMessages(Holders holders, Offsets offsets, MessageStore store, RetentionPolicy retention) {
        this.holders = holders;
        this.offsets = offsets;
        this.store = store;
        this.retention = retention;
    }

    BackgroundJob job() {
        return job;
    }

    @Override
    public Map<QueueName, Long> firstHeld() {
        Map<QueueName, Long> first = new HashMap<>();
        for (Holders.Holder holder : holders.all()) {
            firstHeldBy(holder).forEach((queue, offset) -> first.merge(queue, offset, Math::min));
        }
        return first;
    }

    /** A group without an offset holds from the start. A lane starts where its base group is, which holds until then. */
    private Map<QueueName, Long> firstHeldBy(Holders.Holder holder) {
        Map<Integer, Long> consumed = offsets.of(holder.group(), holder.topic());
        Map<QueueName, Long> first = new HashMap<>();
        int queues = holder.isLane() && consumed.isEmpty() ? 0 : store.queueIdLimit(holder.topic());
        for (int queueId = 0; queueId < queues; queueId++) {
            QueueName queue = new QueueName(holder.topic(), queueId);
            Search search = searchOf(queue, holder);
            first.put(queue, Math.max(consumed.getOrDefault(queueId, 0L), search == null ? 0 : search.firstYoung));
        }
        return first;
    }

    private @Nullable Search searchOf(QueueName queue, Holders.Holder holder) {
        Search search = searches.get(queue);
        return search != null
                        && search.maxAgeMillis == holder.maxAgeMillis()
                        && search.begun == store.begun(queue.topic())
                ? search
                : null;
    }

    @Override
    public void releaseOld() {
        Set<String> topics = new HashSet<>();
        boolean hasFailed = false;
        for (Holders.Holder holder : holders.all()) {
            try {
                if (topics.add(holder.topic())) {
                    search(holder);
                }
            } catch (IOException | UncheckedIOException failure) {
                hasFailed = true;
                job.failed(failure);
            }
        }
        searches.keySet().removeIf(queue -> !topics.contains(queue.topic()));
        if (!hasFailed) {
            job.succeeded();
        }
    }

    private void search(Holders.Holder holder) throws IOException {
        Cutoff cutoff = store.expiry().cutoff(holder.maxAgeMillis());
        long begun = store.begun(holder.topic());
        for (int queueId = 0; queueId < store.queueIdLimit(holder.topic()); queueId++) {
            QueueName queue = new QueueName(holder.topic(), queueId);
            Search last = searchOf(queue, holder);
            if (last == null || Math.abs(cutoff.millis() - last.cutoffMillis) >= SEARCH_PERIOD_MILLIS) {
                long first = store.expiry().firstUnexpired(new QueueKey(holder.topic(), queueId), cutoff);
                searches.put(queue, new Search(holder.maxAgeMillis(), begun, cutoff.millis(), first));
            }
        }
    }

    @Override
    public long maxAgeMillis(String group, String topic) {
        return holders.maxAgeMillis(group, topic);
    }

    /** Those that keep most come first. It never waits for tiered storage, so a later report may have more. */
    @Override
    public List<StorageStatus.Hold> report() throws IOException {
        List<StorageStatus.Hold> found = new ArrayList<>();
        holders.configured()
                .forEach((topic, hold) -> hold.groups().stream()
                        .filter(group -> !holders.exists(group))
                        .forEach(group ->
                                found.add(new StorageStatus.Hold(group, topic, true, 0, 0, hold.maxAgeHours(), 0))));
        try {
            RemoteWaits.run(
                    RemoteWaits.never(MAX_DOWNLOADS),
                    () -> holders.all().forEach(holder -> measure(holder).ifPresent(found::add)));
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
        found.sort(Comparator.comparingLong((StorageStatus.Hold hold) -> -hold.logBytes())
                .thenComparing(StorageStatus.Hold::group)
                .thenComparing(StorageStatus.Hold::topic));
        return found.stream().limit(MAX_REPORTED).toList();
    }

    private Optional<StorageStatus.Hold> measure(Holders.Holder holder) {
        String topic = holder.topic();
        long now = store.expiry().cutoff(0).millis();
        long messages = 0;
        long ageMillis = 0;
        long keptFrom = store.logEnd();
        try {
            for (Map.Entry<QueueName, Long> held : firstHeldBy(holder).entrySet()) {
                int queueId = held.getKey().queueId();
                long first = Math.max(held.getValue(), store.minOffset(topic, queueId));
                long unread = store.maxOffset(topic, queueId) - first;
                long stored = unread > 0 ? store.storeTime(topic, queueId, first) : -1;
                messages += Math.max(0, unread);
                if (stored >= 0) {
                    ageMillis = Math.max(ageMillis, now - stored);
                    for (QueueEntry entry : store.entries(topic, queueId, first, 1)) {
                        keptFrom = Math.min(keptFrom, entry.physicalOffset());
                    }
                }
            }
        } catch (IOException failure) {
            if (RemoteWaits.isPending(failure)) {
                return Optional.empty();
            }
            throw new UncheckedIOException(failure);
        }
        return ageMillis <= retention.retentionMillis(topic)
                ? Optional.empty()
                : Optional.of(new StorageStatus.Hold(
                        holder.group(),
                        topic,
                        false,
                        messages,
                        ageMillis,
                        ReserveTime.toHours(holder.maxAgeMillis()),
                        retention.hasTier() ? 0 : store.logEnd() - keptFrom));
    }
}
