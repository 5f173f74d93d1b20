package io.pharos.app.drain;

import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.app.cli.Environment;
import io.pharos.app.cli.Output;
import io.pharos.base.Clock;
import java.io.PrintWriter;

/** Shows the progress of a drain. */
interface ProgressView extends AutoCloseable {
    /** Progress bars on a terminal; otherwise a line for each change. */
    static ProgressView open(Output output, Environment environment, PrintWriter terminal) {
        boolean live = environment.outputIsTerminal()
                && !output.isJson()
                && !"dumb".equals(environment.variables().get("TERM"));
        return live ? new ProgressBars(terminal, Clock.system()) : new ProgressLog(output::line, Clock.system());
    }

    void update(DrainStatus status);

    @Override
    default void close() {}
}
