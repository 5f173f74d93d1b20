package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Receiver.Consumed;
import io.pharos.interop.peer.Sender.Sent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Assertions on the ledgers of producers and consumers. */
final class Checks {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** Duplicates arrive within this time. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(1);

    private Checks() {}

    /** The bodies of numbered messages. */
    static List<String> numbers(int first, int count) {
        return IntStream.range(first, first + count).mapToObj(Integer::toString).toList();
    }

    /** Waits until a consumer has received that many messages of a topic, and then waits for duplicates. */
    static List<Consumed> settledAfter(Receiver receiver, String consumer, String topic, int count) {
        awaitConsumed(receiver, consumer, topic, count);
        settle();
        return of(topic, receiver.consumed(consumer));
    }

    /** Waits for any duplicates. */
    static void settle() {
        await("stillness").pollDelay(QUIET_PERIOD).until(() -> true);
    }

    /** Waits until a consumer has received that many messages of a topic. */
    static void awaitConsumed(Receiver receiver, String consumer, String topic, int count) {
        await(count + " messages of " + topic + " at " + consumer + " of "
                        + receiver.child().directory())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> of(topic, receiver.consumed(consumer)).size() >= count);
    }

    static List<Consumed> of(String topic, List<Consumed> consumed) {
        return consumed.stream()
                .filter(message -> message.topic().equals(topic))
                .toList();
    }

    static List<String> bodies(List<Consumed> consumed) {
        return consumed.stream().map(Consumed::body).toList();
    }

    /** Asserts that offsets increase in each queue. */
    static void assertInOrder(List<Consumed> consumed) {
        Map<String, Long> last = new HashMap<>();
        for (Consumed message : consumed) {
            assertThat(message.offset())
                    .as("%s after %s", message, last)
                    .isGreaterThan(last.getOrDefault(message.queue(), -1L));
            last.put(message.queue(), message.offset());
        }
    }

    /** Asserts that the numbers with the same key are in one queue and increase. */
    static void assertInOrderOfKeys(List<Consumed> consumed, int keys) {
        Map<Integer, Consumed> last = new HashMap<>();
        for (Consumed message : consumed) {
            Consumed before = last.put(Integer.parseInt(message.body()) % keys, message);
            if (before != null) {
                assertThat(message.queue()).isEqualTo(before.queue());
                assertThat(Integer.parseInt(message.body())).isGreaterThan(Integer.parseInt(before.body()));
            }
        }
    }

    /** Asserts that each message was consumed at the position in its send result. */
    static void assertFromWhereItWasStored(List<Consumed> consumed, List<Sent> sent) {
        Map<String, String> places = sent.stream()
                .collect(Collectors.toMap(
                        Sent::body, message -> message.broker() + "@" + message.queueId() + "@" + message.offset()));
        for (Consumed message : consumed) {
            assertThat(message.broker() + "@" + message.queueId() + "@" + message.offset())
                    .as("%s", message)
                    .isEqualTo(places.get(message.body()));
        }
    }

    /** The numbers of a topic that a broker has acknowledged. */
    static Set<String> acknowledged(List<Sent> sent, String topic) {
        return sent.stream()
                .filter(message -> message.topic().equals(topic) && message.ok())
                .map(Sent::body)
                .collect(Collectors.toSet());
    }
}
