package io.pharos.app.group;

import io.pharos.admin.internal.group.GroupPauses;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.ScopeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code pharos group pause} and {@code pharos group resume}. */
abstract class PauseCommand extends ClientCommand {
    @Parameters(paramLabel = "GROUP", description = "The consumer group.")
    private String name = "";

    @Mixin
    private ScopeOptions scope = new ScopeOptions();

    final int setPaused(boolean paused) {
        return output().outcomes(new GroupPauses(admin()).set(scope.get(), name, paused));
    }

    @Command(name = "pause", description = "Stops delivering messages to a group, whose consumers keep running.")
    static final class Pause extends PauseCommand {
        @Override
        protected int run() {
            return setPaused(true);
        }
    }

    @Command(name = "resume", description = "Delivers messages to a paused group again.")
    static final class Resume extends PauseCommand {
        @Override
        protected int run() {
            return setPaused(false);
        }
    }
}
