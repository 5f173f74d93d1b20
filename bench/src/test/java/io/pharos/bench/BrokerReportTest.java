package io.pharos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerReportTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void ratioIsComparedWithItsTarget() throws IOException {
        String report = report(
                measured("send-16x8", Server.Kind.ORIGINAL, Measured.MESSAGE_CPU, 30),
                measured("send-16x8", Server.Kind.PHAROS, Measured.MESSAGE_CPU, 15),
                measured("send-16x8", Server.Kind.ORIGINAL, Measured.MESSAGE_RATE, 40_000),
                measured("send-16x8", Server.Kind.PHAROS, Measured.MESSAGE_RATE, 50_000));

        assertThat(report)
                .contains("| send-16x8 | server CPU us/message | 30 (0) | 15 (0) | 0.50 | at most 0.50 x | yes |")
                .contains("| send-16x8 | messages/s | 40,000 (0) | 50,000 (0) | 1.25 | at least 1.50 x | **no** |");
    }

    @Test
    void absoluteLimitNeedsNoApacheResult() throws IOException {
        assertThat(report(measured("groups-leave", Server.Kind.PHAROS, Measured.MISSING, 1)))
                .contains("| groups-leave | notices missing |  | 1 (0) |  | at most 0 | **no** |");
    }

    @Test
    void memberMayNotBeNotifiedTwiceIn200Millis() throws IOException {
        assertThat(report(
                        measured("groups-join", Server.Kind.ORIGINAL, Measured.NOTICE_RATE, 7),
                        measured("groups-join", Server.Kind.PHAROS, Measured.NOTICE_RATE, 2)))
                .contains(
                        "| groups-join | most notices to a member in 200 ms | 7 (0) | 2 (0) |  | at most 1 | **no** |");
        assertThat(report(measured("groups-join", Server.Kind.PHAROS, Measured.NOTICE_RATE, 1)))
                .contains("| groups-join | most notices to a member in 200 ms |  | 1 (0) |  | at most 1 | yes |");
    }

    private String report(Measured... values) throws IOException {
        return new BrokerReport(Results.read(directory.resolve("none.csv")).with(List.of(values))).markdown();
    }

    private static Measured measured(String workload, Server.Kind server, String metric, double value) {
        return new Measured(workload, "-", server, 1, metric, value);
    }
}
