package io.pharos.app.drain;

import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.app.cli.Output;
import io.pharos.app.cli.Times;
import org.jspecify.annotations.Nullable;

/** Formats a drain's verdict. The words "safe to stop" appear only in a positive verdict. */
final class VerdictText {
    private VerdictText() {}

    static void print(Output out, DrainStatus status) {
        status.warnings().forEach(warning -> out.notice("warning: " + warning));
        if (status.handedOver() > 0) {
            out.line("Handed over " + status.handedOver() + " delayed messages: none early, at most "
                    + Times.format(status.maxLateSeconds()) + " late.");
        }
        out.line(
                status.safeToStop()
                        ? status.broker() + " is safe to stop."
                        : "Do not stop " + status.broker() + ". What is left:");
        blockers(out, status);
    }

    static void blockers(Output out, DrainStatus status) {
        status.blockers().forEach(blocker -> out.line("  " + describe(blocker) + estimate(blocker.secondsLeft())));
    }

    static String describe(Blocker blocker) {
        return blocker.subject() + ": " + blocker.detail();
    }

    static String estimate(@Nullable Long seconds) {
        return seconds == null ? "" : " (about " + Times.format(seconds) + ")";
    }
}
