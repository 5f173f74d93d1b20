package io.pharos.app.restart;

import io.pharos.admin.internal.restart.ReplicaChanges;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos replica} that work on running replicas. */
public final class ReplicaCommands {
    private ReplicaCommands() {}

    abstract static class Change extends MembershipCommand {
        @Parameters(index = "0", paramLabel = "BROKER", description = "The group's brokerName.")
        String broker = "";

        abstract void apply(ReplicaChanges changes) throws InterruptedException;

        @Override
        protected final int run() throws InterruptedException {
            apply(new ReplicaChanges(admin(), waiter(), broker));
            if (output().isJson()) {
                output().json(Map.of("ok", true));
            }
            return DONE;
        }
    }

    abstract static class Removal extends Change {
        @Parameters(
                index = "1",
                paramLabel = "ID",
                description = "The replica to remove, as 'pharos cluster' lists it.")
        long id;

        @Option(
                names = "--exec",
                paramLabel = "COMMAND",
                description = "The shell command that stops it. " + ShellAction.VARIABLES
                        + " Default: wait for the operator.")
        @Nullable
        String command;
    }

    /** {@code pharos replica add}. */
    @Command(name = "add", description = "Waits until a new broker has copied its group's log and is in sync.")
    public static final class Add extends Change {
        @Parameters(index = "1", paramLabel = "ADDRESS", description = "HOST:PORT of the new broker.")
        private String address = "";

        @Override
        void apply(ReplicaChanges changes) throws InterruptedException {
            changes.add(address);
        }
    }

    /** {@code pharos replica retire}. */
    @Command(
            name = "retire",
            description = "Moves the master role off a running replica, has it stopped, and removes it.")
    public static final class Retire extends Removal {
        @Override
        void apply(ReplicaChanges changes) throws InterruptedException {
            changes.retire(id, ShellAction.of(command, environment()));
        }
    }

    /** {@code pharos replica replace}. */
    @Command(name = "replace", description = "Waits until a new broker is in sync, and then retires another replica.")
    public static final class Replace extends Removal {
        @Parameters(index = "2", paramLabel = "ADDRESS", description = "HOST:PORT of the new broker.")
        private String address = "";

        @Override
        void apply(ReplicaChanges changes) throws InterruptedException {
            changes.replace(id, address, ShellAction.of(command, environment()));
        }
    }
}
