package io.pharos.simulation.cluster;

import io.pharos.app.CommandLineEntry;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.testcluster.ServerNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the real command line as the super user, each command in a process of its own, and does what it asks for. */
public final class Operator {
    private static final Pattern RESTART_REQUEST = Pattern.compile("restart (\\S+) now");
    private static final String CHANGE_COMPLETED = "kv deleted what=[" + NoteKeys.unfinished("");
    private static final Pattern PEER = Pattern.compile(".* peer=\\[(.*?)].*");
    private static final int MAX_COMMAND_SECONDS = 900;

    private final Site site;
    private final Faults faults;
    private final History history;
    private final Path credentials;
    private final List<SimulatedProcess> running = new ArrayList<>();
    private final List<String> unfinished = new ArrayList<>();
    private final Set<ServerNode<?>> restarting = new HashSet<>();
    private Mishap nextMishap;

    /** Takes its action at most once, and only while its command runs. */
    private static final class Mishap {
        private final String event;
        private final Runnable action;
        private final CompletableFuture<Boolean> struck = new CompletableFuture<>();
        private int left;

        Mishap(int count, String event, Runnable action) {
            this.event = event;
            this.action = action;
            left = count;
        }

        void count(String happened) {
            if (happened.equals(event) && --left == 0) {
                struck.complete(true);
            }
        }

        /** The delay puts the action before or after the arrival of a request. */
        void await() {
            if (struck.join()) {
                Time.sleep(0, 0.2);
                action.run();
            }
        }
    }

    public Operator(Site site, Faults faults) {
        this.site = site;
        this.faults = faults;
        history = site.history;
        credentials = write("root.json", "{\"credentials\":[{\"accessKey\":\"root\",\"secretKey\":\"root-secret\"}]}");
    }

    /** Creates a file for a command to read. */
    public Path write(String name, String content) {
        try {
            Path file = Files.writeString(site.directory.resolve(name), content);
            return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Arms an action for the next change; see {@link io.pharos.simulation.scenario.Step.Verb#AT}. */
    public void arm(int count, String event, Runnable action) {
        nextMishap = new Mishap(count, event, action);
    }

    /** Runs commands that are separated by semicolons, until one fails. Only the last has the mishap. */
    public void change(String lines) {
        Mishap mishap = nextMishap;
        nextMishap = null;
        List<String> commands = List.of(lines.split(";", -1));
        for (int i = 0; i < commands.size(); i++) {
            if (commands.get(i).startsWith("broker add ")) {
                site.startSpare(commands.get(i).split(" ", -1)[2]);
            }
            Command command = run(commands.get(i), i == commands.size() - 1 ? mishap : null);
            if (!command.hasSucceeded()) {
                if (command.mayHaveActed() && !command.is("doctor")) {
                    unfinished.add(String.join(";", commands.subList(i, commands.size())));
                }
                return;
            }
        }
    }

    /** Repeats the changes that have failed. Returns whether all have succeeded now. */
    public boolean retry() {
        List<String> failed = List.copyOf(unfinished);
        unfinished.clear();
        failed.forEach(this::change);
        return unfinished.isEmpty();
    }

    /** The same once everything is repaired. */
    public boolean retryFinally() {
        List<String> lines =
                unfinished.stream().map(commands -> commands.split(";", -1)[0]).toList();
        int earlier = history.commands.size();
        boolean isFinished = retry();
        history.commands.stream()
                .skip(earlier)
                .forEach(command -> command.isFinalRepeat = lines.contains(command.line));
        return isFinished;
    }

    public void interrupt() {
        List.copyOf(running).forEach(SimulatedProcess::kill);
    }

    public boolean isIdle() {
        return running.isEmpty() && restarting.isEmpty();
    }

    /** Runs a command that must succeed. */
    public void require(String line) {
        Command command = run(line);
        if (!command.hasSucceeded()) {
            throw new IllegalStateException("'" + line + "' has failed: " + command.output);
        }
    }

    /** Runs a command on another cluster, which the rules know nothing of. */
    void runElsewhere(String nameServer, String line) {
        SimulatedProcess process = new SimulatedProcess(site.operator, "pharos");
        StringWriter output = new StringWriter();
        String[] arguments = (line + " -n " + nameServer + " --credentials " + credentials).split(" ", -1);
        int code = process.submit("main", () -> CommandLineEntry.run(new PrintWriter(output, true), arguments))
                .join();
        process.kill();
        history.note("exit code " + code + " of '" + line + "' at " + nameServer + "\n" + output);
    }

    public Command run(String line) {
        return run(line, null);
    }

    private Command run(String line, Mishap mishap) {
        Command command = history.beginCommand(line);
        history.note((command.is("mqadmin") ? "$ " : "$ pharos ") + line);
        SimulatedProcess process = new SimulatedProcess(site.operator, "pharos");
        if (mishap != null) {
            process.onSocketWrite(() -> mishap.count("request"));
            Set<String> connections = new HashSet<>();
            history.onAudit(entry -> {
                // The last request of a command that was killed may still be on its way.
                String peer = PEER.matcher(entry).replaceFirst("$1");
                if (Double.isInfinite(command.end())) {
                    connections.add(peer);
                }
                command.hasCompleted |= connections.contains(peer) && entry.startsWith(CHANGE_COMPLETED);
                mishap.count(entry.split(" ", 2)[0]);
            });
            Time.spawn(mishap::await);
        }
        String[] arguments =
                (line + " -n " + site.cluster.namesrvAddr() + " --credentials " + credentials).split(" ", -1);
        PrintWriter terminal = new PrintWriter(new Terminal(command), true);
        running.add(process);
        CompletableFuture<Integer> exit = process.submit(
                "main",
                () -> command.is("mqadmin")
                        ? new MqAdmin(site, line, terminal).run()
                        : CommandLineEntry.run(terminal, arguments));
        follow(command, exit);
        process.kill();
        running.remove(process);
        if (mishap != null) {
            mishap.struck.complete(false);
        }
        command.finish(
                history.now(), exit.exceptionally(killed -> Command.INTERRUPTED).join());
        history.note("exit code " + command.exitCode() + " of '" + line + "'");
        return command;
    }

    /** Waits for the end of a command, and restarts the servers that it names. */
    private void follow(Command command, CompletableFuture<Integer> exit) {
        int read = 0;
        for (double pause = 0.05; !exit.isDone() && history.now() < command.start() + MAX_COMMAND_SECONDS; ) {
            Time.sleep(pause);
            pause = Math.min(1, 2 * pause);
            Matcher request = RESTART_REQUEST.matcher(command.output.substring(read));
            read = command.output.length();
            while (request.find()) {
                String address = request.group(1);
                site.servers().stream()
                        .filter(node -> node.address().equals(address) && !faults.affects(node))
                        .filter(restarting::add)
                        .forEach(node -> Time.spawn(() -> restart(node)));
            }
        }
    }

    private void restart(ServerNode<?> node) {
        history.note("stop " + node);
        if (Site.isMaster(node)) {
            history.stops.add(new History.Stop(Site.groupOf(node), history.now()));
        }
        try {
            node.stop();
        } catch (IllegalStateException killedMeanwhile) {
            history.note(killedMeanwhile.getMessage());
        }
        Time.sleep(1, 3);
        if (!faults.affects(node)) {
            site.boot(node);
        }
        restarting.remove(node);
    }

    private final class Terminal extends Writer {
        private final Command command;
        private final StringBuilder pending = new StringBuilder();

        Terminal(Command command) {
            this.command = command;
        }

        @Override
        public void write(char[] text, int offset, int length) {
            pending.append(text, offset, length);
            int lineEnd = pending.lastIndexOf("\n") + 1;
            if (lineEnd > 0) {
                command.output.append(pending, 0, lineEnd);
                history.note("> " + pending.substring(0, lineEnd));
                pending.delete(0, lineEnd);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
