package io.pharos.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.admin.internal.json.ResultJson;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import picocli.CommandLine;

/** Prints results to standard output and notices to standard error. All text is made safe for a terminal. */
public final class Output {
    private final CommandLine command;
    private final boolean json;
    private final UnaryOperator<String> explanation;

    Output(CommandLine command, boolean json, UnaryOperator<String> explanation) {
        this.explanation = explanation;
        this.command = command;
        this.json = json;
    }

    /** Whether {@code --output json} was given. */
    public boolean isJson() {
        return json;
    }

    /** Prints a human-readable line. With JSON output it goes to standard error. */
    public void line(String text) {
        (json ? command.getErr() : command.getOut()).println(Terminal.safe(text));
    }

    public void table(Table table) {
        table.lines().forEach(this::line);
    }

    /** Prints records, maps, collections and scalars as one line of JSON. */
    public void json(Object value) {
        command.getOut().println(Terminal.safeJson(new String(ResultJson.encode(value), UTF_8)));
    }

    /** Prints an error or a warning to standard error, after the command's name. */
    public void notice(String text) {
        command.getErr().println(command.getCommandSpec().qualifiedName() + ": " + Terminal.safe(text));
    }

    /**
     * Prints data and the servers that are missing from it.
     *
     * @param member name of the data in JSON output
     * @param asText prints the data in human-readable form
     * @return the exit code
     */
    public <T> int report(String member, Partial<T> result, Consumer<T> asText) {
        if (json) {
            json(new TreeMap<>(Map.of(member, result.value(), "failures", result.failures())));
        } else {
            asText.accept(result.value());
        }
        return missing(result.failures());
    }

    /** Prints the servers that are missing from a result, and returns the exit code. */
    public int missing(List<Outcome> failures) {
        failures.forEach(failure ->
                notice("incomplete, " + failure.target() + " failed: " + explanation.apply(failure.detail())));
        return failures.isEmpty() ? ClientCommand.DONE : ClientCommand.FAILED;
    }

    /** Prints the result of a change on each server and returns the exit code. */
    public int outcomes(List<Outcome> outcomes) {
        long failed = outcomes.stream().filter(outcome -> !outcome.ok()).count();
        if (json) {
            json(new TreeMap<>(Map.of("ok", failed == 0, "results", outcomes)));
        } else {
            Table table = new Table("SERVER", "STATUS", "DETAIL");
            outcomes.forEach(outcome -> table.row(outcome.target(), outcome.ok() ? "ok" : "FAILED", outcome.detail()));
            table(table);
        }
        if (failed > 0) {
            notice("failed on " + failed + " of " + outcomes.size()
                    + " servers; fix the cause and run the command again");
        }
        return failed == 0 ? ClientCommand.DONE : ClientCommand.FAILED;
    }
}
