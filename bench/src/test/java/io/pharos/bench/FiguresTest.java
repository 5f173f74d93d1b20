package io.pharos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FiguresTest {
    @Test
    void tableHasMedianAndRangeOfEachServer() {
        Figures figures = new Figures();
        List.of(9_000.0, 1_000.0, 2_000.0).forEach(rate -> figures.add(Server.Kind.PHAROS, "rate", rate));
        figures.add(Server.Kind.ORIGINAL, "rate", 500);
        List.of(1.0, 2.0).forEach(millis -> figures.add(Server.Kind.PHAROS, "start", millis));

        assertThat(figures.table().lines().skip(2))
                .containsExactly("| rate | 500 | 2,000 (1,000 to 9,000) |", "| start |  | 1.50 (1.00 to 2.00) |");
    }
}
