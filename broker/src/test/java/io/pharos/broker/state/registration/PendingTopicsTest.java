package io.pharos.broker.state.registration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PendingTopicsTest {
    private static final PendingTopics ONE = PendingTopics.topic("one");

    @Test
    void singleTopicIsRegisteredAloneUntilAnotherIsPending() {
        assertThat(PendingTopics.NOTHING.and(ONE)).isEqualTo(ONE);
        assertThat(ONE.and(PendingTopics.NOTHING)).isEqualTo(ONE);
        assertThat(ONE.and(PendingTopics.topic("one"))).isEqualTo(ONE);
        assertThat(ONE.and(PendingTopics.topic("two"))).isEqualTo(PendingTopics.ALL);
    }

    @Test
    void allStaysAll() {
        assertThat(PendingTopics.ALL.and(ONE)).isEqualTo(PendingTopics.ALL);
        assertThat(PendingTopics.ALL.and(PendingTopics.NOTHING)).isEqualTo(PendingTopics.ALL);
        assertThat(ONE.and(PendingTopics.ALL)).isEqualTo(PendingTopics.ALL);
        assertThat(PendingTopics.NOTHING.and(PendingTopics.NOTHING).isNothing()).isTrue();
    }
}
