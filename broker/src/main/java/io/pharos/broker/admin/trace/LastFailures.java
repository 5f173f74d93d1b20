package io.pharos.broker.admin.trace;

import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.ReportFailures;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the last failure of a message that a group is still retrying. */
@FunctionalInterface
public interface LastFailures {
    Optional<GetFailures.Failure> find(String group, ReportFailures.Id message);

    /** Adds them to the events of a topic's messages. */
    default List<TraceEvent> addTo(List<TraceEvent> events, String topic) {
        List<TraceEvent> all = new ArrayList<>(events);
        Set<List<String>> seen = new HashSet<>();
        for (TraceEvent event : events) {
            if (seen.add(List.of(event.group(), event.messageId()))) {
                find(event.group(), new ReportFailures.Id(topic, event.messageId()))
                        .ifPresent(failure -> all.add(new TraceEvent(
                                event.messageId(),
                                TraceEvent.Kind.REPORTED,
                                failure.failedAt(),
                                event.group(),
                                failure.text())));
            }
        }
        return all;
    }
}
