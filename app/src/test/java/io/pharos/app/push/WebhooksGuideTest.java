package io.pharos.app.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.Main;
import io.pharos.app.fixture.ManualPage;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.BusyMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types webhooks.md against {@code pharos standalone}. A network namespace gives it the default ports. */
@Tag(Tags.INTEGRATION)
class WebhooksGuideTest {
    private static final String SUBJECT = "the guide to webhooks";
    private static final ManualPage GUIDE = new ManualPage("applications/webhooks.md");
    private static final String PYTHON = "Try it with Python";
    private static final String PHP = "Run it from a file, with PHP";
    private static final String PRINTS = "# prints: ";

    @TempDir
    private Path directory;

    @Test
    void guideWorksAsTyped() throws Exception {
        Prerequisites.requirePrograms(SUBJECT, "unshare", "ip", "openssl", "python3", "php");
        Prerequisites.require(shell("true").waitFor() == 0, SUBJECT, "namespaces need root");
        save("receiver.py", GUIDE.blocks(PYTHON, "python").get(0));
        save("receiver.php", GUIDE.blocks(PHP, "php").get(0));
        save("push.yaml", GUIDE.blocks(PHP, "yaml").get(0));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path launcher = save(
                "pharos",
                "#!/bin/sh\nexec '%s' -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp '%s' %s \"$@\""
                        .formatted(java, System.getProperty("java.class.path"), Main.class.getName()));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        String typed = GUIDE.blocks(PYTHON, "sh").get(0) + "\n"
                + GUIDE.blocks(PHP, "sh").get(0);

        Process shell = shell("""
            ip link set lo up
            PATH="$PWD:$PATH"
            pharos standalone --no-console --set %s > standalone.log 2>&1 &
            until grep -qs Ctrl-C standalone.log; do kill -0 $!; sleep 0.2; done
            %s
            """.formatted(BusyMachine.SETTING, typed));
        boolean hasEnded = shell.waitFor(3, TimeUnit.MINUTES);
        shell.destroyForcibly().waitFor();

        String output = Files.readString(directory.resolve("output"));
        assertThat(hasEnded && shell.exitValue() == 0).as(output).isTrue();
        List<String> expected = typed.lines()
                .filter(line -> line.contains(PRINTS))
                .map(line -> line.substring(line.indexOf(PRINTS) + PRINTS.length()))
                .toList();
        assertThat(output).containsSubsequence(expected).doesNotContain("not signed");
    }

    private Path save(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text + "\n");
    }

    /** All its processes end with it. */
    private Process shell(String script) throws IOException {
        return new ProcessBuilder("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "bash", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }
}
