package io.pharos.broker.consume.order;

import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.ExchangeSlots.StuckKey;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How far a consumer group was in a topic when each broker group last said so. Immutable. Its JSON form is stored.
 *
 * @param stuck the keys that those stages leave out, as far as their own broker groups have not reported them finished
 */
record KnownProgress(String topic, String group, List<Report> reports, List<StuckKey> stuck) {
    /**
     * One broker group's part.
     *
     * @param version that of its slots
     * @param stages see {@link ExchangeSlots.Progress}
     * @param ownKeys the stuck keys in its own queues
     */
    record Report(String broker, long version, List<Long> stages, List<StuckKey> ownKeys) {
        /** A queue that the broker group lacks had no message at its last move. */
        long stageOf(int queueId) {
            return queueId < stages.size() ? stages.get(queueId) : 2 * version + 1;
        }

        /** Whether the key's queue has none of its messages left up to a stage. */
        boolean hasFinished(StuckKey key, long stage) {
            return stageOf(key.queueId()) >= stage && ownKeys.stream().noneMatch(key::isSameAs);
        }
    }

    static KnownProgress none(String topic, String group) {
        return new KnownProgress(topic, group, List.of(), List.of());
    }

    Optional<Report> reportOf(String broker) {
        return reports.stream().filter(report -> report.broker.equals(broker)).findAny();
    }

    /** With newer reports, and with the stuck keys that their senders know of. */
    KnownProgress with(List<Report> fresh, Stream<StuckKey> named, Predicate<StuckKey> isReleased) {
        Map<String, Report> latest = new TreeMap<>();
        Stream.concat(reports.stream(), fresh.stream()).forEach(report -> latest.put(report.broker, report));
        Map<StuckKey, StuckKey> keys = new LinkedHashMap<>();
        Stream.concat(stuck.stream(), named)
                .forEach(key ->
                        keys.merge(key.at(0), key, BinaryOperator.maxBy(Comparator.comparingLong(StuckKey::stage))));
        keys.values()
                .removeIf(isReleased.or(key -> Stream.ofNullable(latest.get(key.broker()))
                        .anyMatch(report -> report.hasFinished(key, key.stage()))));
        return new KnownProgress(topic, group, List.copyOf(latest.values()), List.copyOf(keys.values()));
    }

    /** Counts the queues of some broker groups as finished up to the late cut of a version, if they are up to its cut. */
    KnownProgress withoutLateMessages(long version, Predicate<String> brokers) {
        Stream<Report> ended = reports.stream()
                .filter(report -> brokers.test(report.broker))
                .map(report -> new Report(
                        report.broker,
                        report.version,
                        report.stages.stream()
                                .map(stage -> stage == 2 * version ? stage + 1 : stage)
                                .toList(),
                        report.ownKeys));
        return with(ended.toList(), Stream.empty(), key -> false);
    }

    /** A reset reopens what was finished. The stuck keys wait on. */
    KnownProgress afterReset() {
        return new KnownProgress(topic, group, List.of(), stuck);
    }
}
