package io.pharos.broker.consume.pop;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicRoute;
import java.util.List;
import java.util.stream.IntStream;

/** Server-side rebalancing. Source: Apache RocketMQ's {@code QueryAssignmentProcessor}, whose results it must equal. */
final class Assignments {
    private Assignments() {}

    /** The readable queues of a topic in the cluster, sorted. */
    static List<MessageQueue> queuesOf(String topic, TopicRoute route) {
        return route.queues().stream()
                .filter(data -> (data.permission() & Permission.READ) != 0)
                .flatMap(data -> IntStream.range(0, data.readQueues())
                        .mapToObj(queueId -> new MessageQueue(topic, data.brokerName(), queueId)))
                .sorted()
                .toList();
    }

    /** The queues of the consumer at an index among the sorted client ids; none for index -1. */
    static List<MessageQueue> forPull(List<MessageQueue> queues, int index, int consumers, boolean byCircle) {
        if (index < 0) {
            return List.of();
        }
        if (byCircle) {
            return IntStream.range(0, queues.size())
                    .filter(i -> i % consumers == index)
                    .mapToObj(queues::get)
                    .toList();
        }
        int each = queues.size() / consumers;
        int extra = queues.size() % consumers;
        int start = index * each + Math.min(index, extra);
        return queues.subList(start, start + each + (index < extra ? 1 : 0));
    }

    /** The same for pop, where a consumer also reads the queues of the next {@code shared} consumers. */
    static List<MessageQueue> forPop(
            List<MessageQueue> queues, int index, int consumers, boolean byCircle, int shared) {
        if (shared <= 0 || shared >= consumers - 1) {
            return queues.stream()
                    .map(queue -> new MessageQueue(queue.topic(), queue.brokerName(), -1))
                    .distinct()
                    .toList();
        }
        if (index < 0 || queues.isEmpty()) {
            return List.of();
        }
        if (consumers > queues.size()) {
            return List.of(queues.get(index % queues.size()));
        }
        return IntStream.rangeClosed(index, index + shared)
                .mapToObj(i -> forPull(queues, i % consumers, consumers, byCircle))
                .flatMap(List::stream)
                .toList();
    }
}
