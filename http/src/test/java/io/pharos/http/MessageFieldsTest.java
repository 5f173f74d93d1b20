package io.pharos.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageFieldsTest {
    private static Instant dueTimeOf(String header) {
        String properties = MessageFields.of(
                        new DefaultHttpHeaders().add("Pharos-Deliver-At", header), ByteBuffer.allocate(1))
                .prepare("T", "id", 1, 0)
                .properties();
        return Instant.ofEpochMilli(
                Long.parseLong(MessageProperties.get(properties, MessageProperties.TIMER_DELIVER_MILLIS)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T08:00:00Z",
                "2030-01-31T13:30:00+05:30",
                "2030-01-31T13:30:00+0530",
                "2030-01-31 16:00:00+08",
                "2030-01-31 07:59:59.999001+00:00"
            })
    void deliveryTimeMayHaveTheFormsOfCommonLibraries(String time) {
        assertThat(dueTimeOf(time)).isEqualTo("2030-01-31T08:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2030-01-31 08:00:00", "2030-02-30T08:00:00Z", "1896076800", "+999999999-01-01T00:00:00Z"})
    void unclearOrImpossibleDeliveryTimeIsRefused(String time) {
        assertThatThrownBy(() -> dueTimeOf(time)).isInstanceOf(Problem.class);
    }
}
