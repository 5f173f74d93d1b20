package io.pharos.admin.internal.group;

import io.pharos.protocol.route.Names;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A topic in which a group has offsets, although none of its online members consumes it. It is no part of the lag. */
public record LeftTopic(String topic, long unconsumed) {
    public String problem() {
        return "no member consumes topic " + topic + " any more; its " + unconsumed
                + " unconsumed messages count as lag only while the group is offline";
    }

    public String remedy(String group) {
        return "start its consumers, or run 'pharos group forget " + group + " -t " + topic + "'";
    }

    /** Sums queues by topic. */
    public static <Q> List<LeftTopic> of(Stream<Q> queues, Function<Q, String> topic, ToLongFunction<Q> unconsumed) {
        return queues
                .collect(Collectors.groupingBy(topic, TreeMap::new, Collectors.summingLong(unconsumed)))
                .entrySet()
                .stream()
                .filter(entry -> !entry.getKey().startsWith(Names.RETRY))
                .map(entry -> new LeftTopic(entry.getKey(), entry.getValue()))
                .toList();
    }
}
