package io.pharos.app.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.app.Cli;
import io.pharos.push.SigningSecret;
import io.pharos.push.Target;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetsFileTest {
    private static final String NEXT_SECRET = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final String TARGET = """
        targets:
          - group: billing
            topics: [Orders]
            url: http://web_1:8000/hidden
            secret: %s
        """.formatted(Receiver.SECRET);

    @TempDir
    private Path directory;

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("push.yaml"), text);
    }

    @Test
    void everyKeyIsRead() throws IOException {
        Files.writeString(directory.resolve("secrets"), Receiver.SECRET + "\r\n" + NEXT_SECRET + "\r\n");
        Path file = write("""
            targets:
              - group: billing
                topics: Orders, Refunds
                url: https://example.com/a?b=c
                secretFile: secrets
                tags: [paid, shipped]
                from: latest
                concurrency: 1000
                rate: 5
                timeout: 2m
                headers: {Authorization: Bearer x}
                contentType: application/json
            """);

        assertThat(TargetsFile.read(file))
                .containsExactly(new Target(
                        new Target.Source("billing", List.of("Orders", "Refunds"), "paid || shipped", true),
                        URI.create("https://example.com/a?b=c"),
                        List.of(SigningSecret.parse(Receiver.SECRET), SigningSecret.parse(NEXT_SECRET)),
                        Map.of("Authorization", "Bearer x"),
                        "application/json",
                        List.of(),
                        new Target.Limits(1_000, 5, Duration.ofMinutes(2))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        concurency: 4                     | unknown key [concurency]; did you mean concurrency?
        concurrency: 1001                 | [1001] must be a whole number from 1 to 1000
        rate: 0                           | [0] must be a whole number from 1
        timeout: 30                       | [30] must be a duration
        from: now                         | [now] must be earliest or latest
        tags: paid or shipped             | tags is [paid or shipped]
        headers: {Webhook-Id: hidden}     | pharos push sets the header Webhook-Id itself
        headers: {Token: "hidden\\nA: b"} | a header's value must be one line
        headers: {"To ken": hidden}       | a header's name may have only
        caFile: push.yaml                 | has no certificate
        caFile: none.pem                  | does not exist
        url: http://other/hidden          | [url] appears twice
        """)
    void mistakeIsRefusedWithItsLine(String line, String cause) throws IOException {
        Path file = write(TARGET + "    " + line + "\n");

        assertThatThrownBy(() -> TargetsFile.read(file))
                .hasMessageContainingAll("push.yaml, line 6: ", cause)
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        http://web_1    | ftp://web          | line 4: the URL must start with http://
        http://web_1    | http://me:hidden@w | line 4: the URL must not contain a user
        8000/           | 8000/ a            | line 4: the URL is malformed
        8000            | 80000              | line 4: the URL must have a host name
        whsec_          | hidden!            | line 5: a secret must be at least 24 bytes
        secret:         | '#'                | line 2: the target needs either secret or secretFile
        'url: http://'  | 'url:hidden: '     | line 4: unknown key [url:***]
        topics:         | '#'                | line 2: the target needs the key topics
        billing         | my group           | line 2: group [my group] must have
        targets:        | target:            | line 1: unknown key [target]
        """)
    void wrongValueIsRefusedWithoutASecret(String right, String wrong, String cause) throws IOException {
        Path file = write(TARGET.replace(right, wrong));

        assertThatThrownBy(() -> TargetsFile.read(file))
                .hasMessageContaining(cause)
                .hasMessageNotContainingAny("hidden", "MfKQ");
    }

    @Test
    void twoTargetsCannotShareAGroup() throws IOException {
        Path file = write(TARGET + TARGET.replace("targets:\n", ""));

        assertThatThrownBy(() -> TargetsFile.read(file))
                .hasMessageContaining("line 6: group [billing] has two targets");
    }

    @Test
    void commandChecksAFileAndRefusesAMixOfItsForms() throws IOException {
        Path file = write(TARGET);

        assertThat(Cli.expect(0, "127.0.0.1:1", "push --check -c " + file).all())
                .contains("group=billing", "endpoint=http://web_1:8000")
                .doesNotContain("hidden", "MfKQ");
        Cli.expect(2, "127.0.0.1:1", "push Orders -c " + file);
        Cli.expect(2, "127.0.0.1:1", "push Orders localhost:8000");
        Cli.expect(1, "127.0.0.1:1", "push -c " + write(""));
    }

    @Test
    void changeCountsOnceItIsStableAndAnErrorKeepsTheTargets() throws IOException {
        Path file = write(TARGET);
        List<Target> first = TargetsFile.read(file);
        TargetsWatcher watcher = new TargetsWatcher(() -> TargetsFile.read(file), first);

        write(TARGET + "    rate: 1");
        assertThat(watcher.poll()).isFalse();
        write(TARGET + "    rate: 1OO");
        assertThat(List.of(watcher.poll(), watcher.poll(), watcher.isValid())).containsOnly(false);
        assertThat(watcher.targets()).isEqualTo(first);

        write(TARGET + "    rate: 100");
        assertThat(List.of(watcher.poll(), watcher.poll(), watcher.poll())).containsExactly(false, true, false);
        assertThat(watcher.isValid()).isTrue();
        assertThat(watcher.targets().get(0).limits().rate()).isEqualTo(100);
    }
}
