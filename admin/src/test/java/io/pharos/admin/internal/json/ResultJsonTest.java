package io.pharos.admin.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.DayOfWeek;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResultJsonTest {
    private record Row(String name, Instant time, DayOfWeek day, Map<Integer, List<Long>> offsets, Long lag) {}

    @Test
    void writesRecordsInOrderWithIsoTimesLowerCaseConstantsAndNulls() {
        Row row = new Row("a", Instant.EPOCH, DayOfWeek.MONDAY, Map.of(3, List.of(1L, 2L)), null);

        assertThat(new String(ResultJson.encode(row), UTF_8)).isEqualTo("""
                        {"name":"a","time":"1970-01-01T00:00:00Z","day":"monday","offsets":{"3":[1,2]},"lag":null}""");
    }
}
