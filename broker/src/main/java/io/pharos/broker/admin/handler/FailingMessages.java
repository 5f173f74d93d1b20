package io.pharos.broker.admin.handler;

import io.pharos.base.Clock;
import io.pharos.broker.client.stats.RecentFailures;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopService;
import io.pharos.broker.consume.pop.PopStatus;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.GetFailures.Failure;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.ReportFailures;
import io.pharos.protocol.route.Names;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Selects the reported failures whose messages are still being retried. Thread-safe; may read from disk. */
record FailingMessages(RecentFailures recent, GroupLag lag, PopService pops, Clock clock) {
    /** A consumer reports the end of a message's retries. If that report is lost, the failure is shown this much longer. */
    private static final long GRACE_MILLIS = 60_000;

    private static final Comparator<Failure> MOST_URGENT = Comparator.comparingLong(Failure::waiting)
            .thenComparingInt(Failure::attempt)
            .thenComparingLong(Failure::failedAt)
            .reversed();

    List<Failure> of(String group, String topic) {
        Map<String, List<GetGroupLag.Queue>> queues = new HashMap<>();
        return recent.of(group).stream()
                .filter(entry -> entry.failure().topic().equals(topic))
                .flatMap(entry ->
                        current(group, entry, name -> queues.computeIfAbsent(name, same -> lag.of(group, name)))
                                .stream())
                .sorted(MOST_URGENT)
                .limit(GetFailures.MAX_FAILURES)
                .toList();
    }

    Optional<Failure> find(String group, ReportFailures.Id id) {
        return Optional.ofNullable(recent.find(group, id))
                .flatMap(entry -> current(group, entry, topic -> lag.of(group, topic)));
    }

    private Optional<Failure> current(
            String group, RecentFailures.Entry entry, Function<String, List<GetGroupLag.Queue>> queues) {
        Failure failure = entry.failure();
        Optional<GetGroupLag.Queue> blocked = entry.blocksQueue()
                ? queues.apply(failure.topic()).stream()
                        .filter(queue -> queue.queueId() == failure.queueId())
                        .findFirst()
                : Optional.empty();
        String leaseTopic = entry.leaseTopic();
        boolean isRetried;
        if (leaseTopic != null) {
            PopStatus status = pops.statusOf(new GroupQueue(group, leaseTopic, failure.queueId()), failure.offset());
            isRetried = status != null && status.visibleAt() >= 0;
        } else if (entry.blocksQueue()) {
            isRetried =
                    blocked.filter(queue -> queue.first() <= failure.offset()).isPresent();
        } else {
            isRetried = clock.wallMillis() < failure.nextAt() + GRACE_MILLIS
                    || queues.apply(Names.RETRY + group).stream().anyMatch(queue -> queue.unconsumed() > 0);
        }
        long waiting = blocked.map(queue -> Math.max(0, queue.max() - failure.offset() - 1))
                .orElse(0L);
        return isRetried ? Optional.of(failure.withWaiting(waiting)) : Optional.empty();
    }
}
