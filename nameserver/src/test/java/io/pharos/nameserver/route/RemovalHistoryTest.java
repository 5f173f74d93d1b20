package io.pharos.nameserver.route;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RemovalHistoryTest {
    private final RemovalHistory departures = new RemovalHistory();

    @Test
    void theLatestComesFirstAndABrokerIsThereOnce() {
        leave("t", "a", RemovalReason.SILENT, 1);
        leave("t", "b", RemovalReason.DELETED, 2);
        leave("t", "a", RemovalReason.DELETED, 3);

        assertThat(departures.of("t")).extracting(TopicRemoval::brokerName).containsExactly("a", "b");
        assertThat(departures.of("t").get(0).atNanos()).isEqualTo(3);
        assertThat(departures.of("other")).isEmpty();
    }

    @Test
    void returnedTopicIsDroppedFromTheHistory() {
        leave("t", "a", RemovalReason.SILENT, 1);
        leave("t", "b", RemovalReason.SILENT, 2);
        departures.returned("t", "b");
        assertThat(departures.of("t")).extracting(TopicRemoval::brokerName).containsExactly("a");
        departures.returned("t", "a");
        assertThat(departures.of("t")).isEmpty();
    }

    @Test
    void oldestEntryOfTheSameKindIsEvicted() {
        leave("deleted", "a", RemovalReason.DELETED, 0);
        for (int i = 0; i <= RemovalHistory.MAX_ENTRIES; i++) {
            leave("lost" + i, "a", RemovalReason.SILENT, i);
        }
        assertThat(departures.of("lost0")).isEmpty();
        assertThat(departures.of("lost1")).hasSize(1);
        assertThat(departures.of("deleted")).hasSize(1);
        for (int i = 0; i < RemovalHistory.MAX_ENTRIES; i++) {
            leave("unannounced" + i, "a", RemovalReason.UNANNOUNCED, i);
        }
        assertThat(departures.of("deleted")).isEmpty();
    }

    @Test
    void keepsOnlyTheLatestBrokersOfATopic() {
        for (int i = 0; i < 100; i++) {
            leave("t", "b" + i, RemovalReason.DELETED, i);
        }
        assertThat(departures.of("t")).hasSize(RemovalHistory.MAX_PER_TOPIC);
        assertThat(departures.of("t").get(0).brokerName()).isEqualTo("b99");
    }

    private void leave(String topic, String brokerName, RemovalReason why, long atNanos) {
        departures.left(new TopicRemoval(topic, "c1", brokerName, why, atNanos));
    }
}
