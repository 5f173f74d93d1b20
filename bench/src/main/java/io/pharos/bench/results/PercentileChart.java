package io.pharos.bench.results;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Draws the stored latencies of the workload {@code tail} as {@code docs/latency.svg}, on a logarithmic scale. */
public final class PercentileChart {
    private static final List<String> POINTS = List.of("p50", "p90", "p99", "p99.9", "p99.99", "max");
    private static final List<String> TICKS_MILLIS = List.of("0.1", "1", "10", "100", "1000");
    private static final List<Line> LINES = List.of(
            new Line("Kafka", "#c05621"),
            new Line("NATS", "#718096"),
            new Line("Pharos", "#2b6cb0"),
            new Line("Pharos, linger", "#63b3ed"));

    private static final int LEFT = 90;
    private static final int POINT_WIDTH = 130;
    private static final int Y_OF_ONE_MILLI = 260;
    private static final int DECADE_HEIGHT = 65;

    private final Path root;

    private record Line(String subject, String color) {}

    /** {@code root} is that of the checkout. */
    public PercentileChart(Path root) {
        this.root = root;
    }

    public Path file() {
        return root.resolve("docs/latency.svg");
    }

    public String render() throws IOException {
        Results results = Results.read(root.resolve("bench/results/steady.tsv"));
        StringBuilder svg = new StringBuilder("""
                <svg xmlns="http://www.w3.org/2000/svg" width="800" height="390" viewBox="0 0 800 390" font-family="sans-serif" font-size="13">
                <rect width="800" height="390" fill="#fff"/>
                <text x="12" y="22" font-size="15" font-weight="bold">From the send to the listener, at 10,000 messages per second</text>
                """);
        for (String tick : TICKS_MILLIS) {
            long y = y(Double.parseDouble(tick));
            svg.append("<path d=\"M%s %sH%s\" stroke=\"#ddd\"/>\n".formatted(LEFT, y, x(POINTS.size() - 1)));
            svg.append("<text x=\"%s\" y=\"%s\" text-anchor=\"end\">%s ms</text>\n".formatted(LEFT - 10, y + 4, tick));
        }
        for (int i = 0; i < POINTS.size(); i++) {
            svg.append("<text x=\"%s\" y=\"378\" text-anchor=\"middle\">%s</text>\n".formatted(x(i), POINTS.get(i)));
        }
        for (int i = 0; i < LINES.size(); i++) {
            Line line = LINES.get(i);
            svg.append("<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"3\"/>\n"
                    .formatted(points(results, line), line.color));
            svg.append("<rect x=\"%s\" y=\"38\" width=\"18\" height=\"6\" fill=\"%s\"/>\n".formatted(x(i), line.color));
            svg.append("<text x=\"%s\" y=\"46\">%s</text>\n".formatted(x(i) + 24, line.subject));
        }
        return svg.append("</svg>\n").toString();
    }

    private static String points(Results results, Line line) throws IOException {
        StringBuilder points = new StringBuilder();
        for (int i = 0; i < POINTS.size(); i++) {
            String metric = "delivery: " + POINTS.get(i) + " ms";
            Figure figure = results.find("tail", line.subject, metric)
                    .orElseThrow(() -> new IOException("bench/results has no " + metric + " of " + line.subject));
            points.append(x(i)).append(',').append(y(figure.median())).append(' ');
        }
        return points.toString().strip();
    }

    private static int x(int point) {
        return LEFT + point * POINT_WIDTH;
    }

    private static long y(double millis) {
        return Math.round(Y_OF_ONE_MILLI - DECADE_HEIGHT * Math.log10(millis));
    }
}
