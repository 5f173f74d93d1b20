package io.pharos.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerWindowTest {
    @ParameterizedTest
    @CsvSource({"false,100000,true", "true,1000,true", "true,100000,false"})
    void partialBatchWaitsOnlyBehindALargeRequestToABatchTopic(boolean isBatchTopic, int bytes, boolean mayLeave) {
        BrokerWindow window = new BrokerWindow("broker:10911", new AtomicInteger());
        window.hasBatchTopic = isBatchTopic;

        window.started(bytes);
        assertThat(window.hasCapacity(false)).isEqualTo(mayLeave);
        assertThat(window.hasCapacity(true)).isTrue();

        window.ended(bytes);
        assertThat(window.hasCapacity(false)).isTrue();
    }
}
