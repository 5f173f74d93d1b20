package io.pharos.broker.consume.pop;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AssignmentsTest {
    private static final List<MessageQueue> QUEUES = Assignments.queuesOf(
            "t",
            new TopicRoute(
                    List.of(),
                    List.of(
                            new QueueData("b", 2, 2, 6, 0),
                            new QueueData("a", 3, 3, 4, 0),
                            new QueueData("c", 9, 9, 2, 0)),
                    Map.of(),
                    null,
                    null));

    @Test
    void pullConsumersDivideTheReadableQueues() {
        assertThat(names(Assignments.forPull(QUEUES, 0, 2, false))).isEqualTo("a0 a1 a2");
        assertThat(names(Assignments.forPull(QUEUES, 1, 2, false))).isEqualTo("b0 b1");
        assertThat(names(Assignments.forPull(QUEUES, 1, 2, true))).isEqualTo("a1 b0");
        assertThat(Assignments.forPull(QUEUES, 6, 7, false)).isEmpty();
        assertThat(Assignments.forPull(QUEUES, -1, 2, false)).isEmpty();
    }

    @Test
    void popConsumersShareQueues() {
        assertThat(names(Assignments.forPop(QUEUES, 0, 4, false, -1))).isEqualTo("a-1 b-1");
        assertThat(names(Assignments.forPop(QUEUES, 3, 4, false, 1))).isEqualTo("b1 a0 a1");
        assertThat(names(Assignments.forPop(QUEUES, 6, 7, false, 1))).isEqualTo("a1");
    }

    private static String names(List<MessageQueue> queues) {
        return queues.stream()
                .map(queue -> queue.brokerName() + queue.queueId())
                .collect(Collectors.joining(" "));
    }
}
