package io.pharos.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the README, the guides' examples and the tutorial one after the other, in the unpacked archive. A network namespace gives
 * them the default ports.
 */
@Tag(Tags.CLUSTER)
class FirstStepsTest {
    private static final String SUBJECT = "the manual's first steps";
    private static final Pattern SERVER = Pattern.compile("(\\./)?pharos (standalone|broker --listen).*");

    /** The guides' server is running already, and the file is the reader's own. */
    private static final Pattern LEFT_OUT = Pattern.compile("pharos standalone.*|.*events\\.jsonl.*");

    private static final String FUNCTIONS = """
        ip link set lo up
        # The JVM leaves jars whose path has a space out of its class archive.
            export XDG_CACHE_HOME="$PWD/cache"
            mkdir archive cache
            mount --bind "$1" archive
            cd archive
        export PATH="$PWD/bin:$PATH"
        trap 'tail -n 40 "$output"' EXIT
        started() { server=$!; until grep -qs "$1" "$output"; do kill -0 $server; sleep 0.2; done; }
        repeat() { for _ in $(seq 30); do "$@" && return; sleep 1; done; false; }
        """;

    private final StringBuilder script = new StringBuilder(FUNCTIONS);
    private final List<Step> steps = new ArrayList<>();
    private Installation installation;

    private record Step(String command, List<String> expected) {}

    @BeforeEach
    void unpack(@TempDir Path root) throws Exception {
        installation = new Installation(root);
    }

    @AfterEach
    void stop() {
        installation.close();
    }

    @Test
    void pagesWorkAsTyped() throws Exception {
        Prerequisites.requirePrograms(SUBJECT, "unshare", "ip", "curl", "jq", "python3", "php");
        Installation.Command probe =
                installation.spawn(List.of("unshare", "--net", "--pid", "--mount-proc", "--fork", "true"));
        Prerequisites.require(probe.exitCode() == 0, SUBJECT, "namespaces need root: " + probe.output());

        blocks("README.md", "sh").flatMap(String::lines).forEach(this::type);
        type("cat " + (steps.size() - 1) + ".out", "second light");
        type(blocks("examples/README.md", "").findFirst().orElseThrow().strip(), "hello");
        typeGuides();
        typeHttpGuide();
        transcript("docs/start/applications.md")
                .forEach(text -> type(
                        text.lines().findFirst().orElseThrow(),
                        text.lines().skip(1).toArray(String[]::new)));
        typeCompletion();
        typeMistakes();
        type("kill $server; wait $server || true");
        typeTutorial();

        // All processes end with the namespace's first one.
        Installation.Command shell = installation.spawn(List.of(
                "unshare",
                "--net",
                "--pid",
                "--mount-proc",
                "--kill-child",
                "bash",
                "-ec",
                script.toString(),
                "bash",
                installation.file(".").toString()));
        assertThat(shell.process().waitFor(10, TimeUnit.MINUTES))
                .as("%s", shell.output())
                .isTrue();
        shell.succeed();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (!step.expected.isEmpty()) {
                assertThat(Files.readString(installation.file(i + ".out")).replaceAll(" +", " "))
                        .as(step.command)
                        .containsSubsequence(step.expected);
            }
        }
        assertThat(installation.file("canary.txt")).isNotEmptyFile();
    }

    private void typeGuides() throws IOException {
        for (String guide : List.of(
                "keys",
                "lanes",
                "priorities",
                "lite-topics",
                "timed-messages",
                "deduplication",
                "batch-topics",
                "grpc")) {
            blocks("docs/applications/" + guide + ".md", "sh|console")
                    .filter(block -> block.contains("pharos "))
                    .limit(guide.equals("lanes") ? 1 : Long.MAX_VALUE)
                    .flatMap(String::lines)
                    .map(line -> line.replaceFirst("^\\$ ", ""))
                    .filter(LEFT_OUT.asMatchPredicate().negate())
                    .forEach(this::type);
        }
    }

    private void typeHttpGuide() throws IOException {
        String page = "docs/applications/http.md";
        for (String language : List.of("python", "php")) {
            script.append("cat >mailer.%s <<'END'\n%sEND\n"
                    .formatted(
                            language.replace("python", "py"),
                            blocks(page, language).findFirst().orElseThrow()));
        }
        blocks(page, "sh").flatMap(String::lines).forEach(this::type);
    }

    private void typeMistakes() {
        type("! pharos doctor -n 127.0.0.1:8080", "127.0.0.1:8080 serves HTTP");
        type("! pharos topic list -n 127.0.0.1:8081", "127.0.0.1:8081 serves gRPC");
        type("! pharos topic list -n 127.0.0.1:10911", "127.0.0.1:10911 is a broker");
        type("! pharos produce Hello again -n 127.0.0.1:9999 --timeout 1s", "no name server listens at 127.0.0.1:9999");
        type("! pharos standalone --replicas 3", "stop the earlier 'pharos standalone'");
    }

    private void typeTutorial() throws IOException {
        int cluster = steps.size();
        for (String text : transcript("docs/start/tutorial.md")) {
            String command = text.lines().findFirst().orElseThrow();
            if (command.contains("PID")) {
                type("read -r _ node _ pid _ < <(grep -F '(master)' " + cluster + ".out)");
            }
            type(
                    command.replace("PID", "$pid").replace("NUMBER", "$node"),
                    text.lines().skip(1).toArray(String[]::new));
            if (command.contains("PID")) {
                // Waits for the election.
                type("repeat pharos produce election over");
            } else if (SERVER.matcher(command).matches()) {
                // A reader is slower than a new server.
                type(
                        command.contains("broker-b")
                                ? "until pharos cluster | grep broker-b; do sleep 1; done"
                                : "repeat pharos doctor");
            }
            if (command.contains("NUMBER")) {
                // The drain would wait for its message.
                type("repeat pharos topic delete election --yes");
            }
        }
    }

    /** Each command of a tutorial, followed by the lines that it prints. */
    private List<String> transcript(String page) throws IOException {
        return blocks(page, "console")
                .flatMap(block -> Stream.of(block.split("(?m)^\\$ ", -1)).skip(1))
                .toList();
    }

    /** Calls the function as bash does for the Tab key. An interactive shell ignores the statuses of its tests. */
    private void typeCompletion() {
        type("source <(pharos completion)");
        type("tab() (set +e; COMP_LINE=$1 COMP_POINT=${#1} COMP_WORDS=($1); COMP_CWORD=$((${#COMP_WORDS[@]} - 1));"
                + " $(complete -p pharos | grep -o '_complete\\w*'); echo \"${COMPREPLY[@]}\")");
        type("tab 'pharos consume paym'", "payments");
        type("tab 'pharos consume payments -n 127.0.0.1:9876 --group acc'", "accounts");
        type("tab 'pharos group desc'", "describe");
    }

    private Stream<String> blocks(String page, String languages) throws IOException {
        return Pattern.compile("(?s)```(\\w*)\n(.*?)```")
                .matcher(Files.readString(installation.file(page)))
                .results()
                .filter(block -> block.group(1).matches(languages))
                .map(block -> block.group(2));
    }

    /** A server runs in the background, in place of its own terminal. A comment may say what a line prints. */
    private void type(String line, String... expected) {
        String command = line.replaceFirst(" +# .*", "");
        script.append("output=%d.out; echo '$ %s'\n".formatted(steps.size(), command.replace("'", "")));
        if (SERVER.matcher(command).matches()) {
            boolean hasBanner = command.contains("standalone") && !command.contains("--node");
            script.append(
                    "%s >$output 2>&1 & started '%s'\n".formatted(command, hasBanner ? "Ctrl-C" : "boot success"));
        } else {
            script.append("{ %s\n} >$output 2>&1\n".formatted(command));
        }
        steps.add(new Step(
                command,
                line.contains("# prints: ") ? List.of(line.replaceFirst(".*# prints: ", "")) : List.of(expected)));
    }
}
