package io.pharos.app.drain;

import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.app.cli.Terminal;
import io.pharos.app.cli.Times;
import io.pharos.base.Clock;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Redraws a bar and an estimate for each blocker, using ANSI escape sequences. */
final class ProgressBars implements ProgressView {
    private static final int BAR_WIDTH = 12;
    private static final int MAX_ROWS = 15;

    /** A wrapped line would break the count of lines to erase. */
    private static final String WRAP_OFF = "\033[?7l";

    private static final String WRAP_ON = "\033[?7h";
    private static final String ERASE_PREVIOUS_LINE = "\033[A\033[2K";

    private final PrintWriter terminal;
    private final Clock clock;
    private final Map<String, Peak> peaks = new HashMap<>();
    private int drawnLines;

    /** The largest amount that was left, and when it was last seen. */
    private record Peak(long amount, long nanos) {}

    ProgressBars(PrintWriter terminal, Clock clock) {
        this.terminal = terminal;
        this.clock = clock;
    }

    @Override
    public void update(DrainStatus status) {
        List<String> lines = new ArrayList<>();
        status.blockers().forEach(blocker -> lines.add(row(blocker)));
        status.warnings().forEach(warning -> lines.add("warning: " + warning));
        int hidden = lines.size() - MAX_ROWS;
        if (hidden > 0) {
            lines.subList(MAX_ROWS, lines.size()).clear();
            lines.add("and " + hidden + " more");
        }
        draw(lines);
    }

    private String row(Blocker blocker) {
        long now = clock.monotonicNanos();
        Long secondsLeft = blocker.secondsLeft();
        long amount = secondsLeft == null ? blocker.count() : secondsLeft;
        Peak peak = peaks.merge(
                blocker.subject(), new Peak(amount, now), (old, current) -> old.amount() > amount ? old : current);
        long done = peak.amount() - amount;
        if (secondsLeft == null && done > 0) {
            secondsLeft = Math.round((now - peak.nanos()) / 1e9 * amount / done);
        }
        int filled = (int) (BAR_WIDTH * done / Math.max(1, peak.amount()));
        return String.format(
                "[%s%s] %-9s %s",
                "#".repeat(filled),
                ".".repeat(BAR_WIDTH - filled),
                secondsLeft == null ? "" : "~" + Times.format(secondsLeft),
                VerdictText.describe(blocker));
    }

    private void draw(List<String> lines) {
        String frame = lines.stream().map(line -> Terminal.safe(line) + "\n").collect(Collectors.joining());
        terminal.print(ERASE_PREVIOUS_LINE.repeat(drawnLines) + WRAP_OFF + frame + WRAP_ON);
        terminal.flush();
        drawnLines = lines.size();
    }

    @Override
    public void close() {
        draw(List.of());
    }
}
