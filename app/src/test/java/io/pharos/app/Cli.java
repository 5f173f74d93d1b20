package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.cli.Environment;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs the command {@code pharos} in this JVM, for tests in all packages. Arguments are separated by single spaces. */
public final class Cli {
    /** It outlasts a busy machine. */
    public static final String TIMEOUT = " --timeout 1m";

    private Cli() {}

    /** What a command returned and printed. Runs of spaces are collapsed, so that tests ignore column widths. */
    public record Result(int code, String out, String err) {
        public String all() {
            return out + err;
        }
    }

    /** Runs a line against these name servers, with {@link #TIMEOUT}. */
    public static Result run(String namesrvAddr, String line) {
        return run(namesrvAddr, List.of(line.split(" ", -1)));
    }

    /** The same with words that may contain spaces. */
    public static Result run(String namesrvAddr, List<String> words) {
        return run(
                new Environment(Map.of("NAMESRV_ADDR", namesrvAddr), InputStream.nullInputStream(), false, false),
                Stream.concat(words.stream(), Stream.of(TIMEOUT.strip().split(" ")))
                        .toArray(String[]::new));
    }

    /** The same, and asserts the exit code. */
    public static Result expect(int code, String namesrvAddr, String line) {
        Result result = run(namesrvAddr, line);
        assertThat(result.code()).as("%s%n%s", line, result.all()).isEqualTo(code);
        return result;
    }

    public static Result run(Environment environment, String line) {
        return run(environment, line.split(" ", -1));
    }

    private static Result run(Environment environment, String[] words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = run(environment, new PrintWriter(out, true), new PrintWriter(err, true), words);
        return new Result(code, out.toString().replaceAll(" +", " "), err.toString());
    }

    public static int run(Environment environment, PrintWriter out, PrintWriter err, String... arguments) {
        return Main.run(environment, out, err, arguments);
    }

    /** Adds all commands to a parent. */
    public static void addCommandsTo(CommandLine root) {
        Main.commands().forEach((name, command) -> root.addSubcommand(name, command.get()));
    }
}
