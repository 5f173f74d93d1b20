package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.store.log.Segment;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeatedly kills a process that stores messages, and checks what it leaves. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class KillTest {
    private static final Logger LOG = LoggerFactory.getLogger(KillTest.class);
    private static final int KILLS = Soak.count(12, 300);
    private static final int MAX_RUN_MILLIS = 300;

    /** About the time that opening a store takes. */
    private static final int MAX_STARTUP_MILLIS = 50;

    private static final int MIN_MESSAGES = 20;

    private static final long NUMBERS_PER_RUN = 1_000_000_000L;

    /** A directory grows with each run, and so does the time to read it. */
    private static final int RUNS_PER_DIRECTORY = 25;

    @TempDir
    private Path root;

    @Test
    void acknowledgedMessagesSurviveKillsAtAnyInstant() throws Exception {
        long seed = Soak.seed();
        SplittableRandom random = new SplittableRandom(seed);
        int acknowledged = 0;
        AckLedger ledger = new AckLedger();
        for (int run = 0; run < KILLS; run++) {
            if (run % RUNS_PER_DIRECTORY == 0) {
                acknowledged += ledger.size();
                ledger = new AckLedger();
            }
            Path directory = root.resolve("store-" + run / RUNS_PER_DIRECTORY);
            boolean sync = run % 3 > 0;
            runAndKill(directory, sync, run * NUMBERS_PER_RUN, random, ledger);
            markCorrupt(WriterProcess.settings(directory, sync), random);
            // Sometimes the next process starts, and may be killed during recovery, without a clean shutdown in
            // between.
            if (random.nextInt(3) > 0 || run % RUNS_PER_DIRECTORY == RUNS_PER_DIRECTORY - 1 || run == KILLS - 1) {
                try (MessageStore store = StoreRig.open(WriterProcess.settings(directory, sync))) {
                    ledger.check(store);
                    ledger.checkKeys(store);
                } catch (AssertionError | IOException failure) {
                    throw new AssertionError("after life " + run + " of seed " + seed, failure);
                }
            }
        }
        acknowledged += ledger.size();
        LOG.info("killed and opened again kills=[{}] acknowledged=[{}] lost=[0] torn=[0]", KILLS, acknowledged);
        assertThat(acknowledged).as("messages acknowledged").isGreaterThan(KILLS * 10);
    }

    /** Sometimes deletes files that can be rebuilt from the log, or leaves a segment whose creation was interrupted. */
    private static void markCorrupt(StoreSettings settings, SplittableRandom random) throws IOException {
        FileOps files = FileOps.system();
        switch (random.nextInt(6)) {
            case 0 -> {
                for (Path file : files.list(settings.indexDirectory())) {
                    Files.delete(file);
                }
                Files.deleteIfExists(settings.indexDirectory());
            }
            case 1 -> {
                Path queue =
                        settings.queueDirectory().resolve(NumberedMessage.TOPIC).resolve("0");
                Optional<Path> last = files.list(queue).stream().max(Comparator.naturalOrder());
                if (last.isPresent()) {
                    Files.write(last.get(), new byte[0]);
                }
            }
            case 2 -> {
                Files.createDirectories(settings.commitLog());
                long whole = files.list(settings.commitLog()).stream()
                        .filter(file -> file.toFile().length() == WriterProcess.SEGMENT)
                        .count();
                Files.write(settings.commitLog().resolve(Segment.name(whole * WriterProcess.SEGMENT)), new byte[0]);
            }
            default -> {}
        }
    }

    private static void runAndKill(
            Path directory, boolean sync, long firstNumber, SplittableRandom random, AckLedger ledger)
            throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto", "-Xmx256m"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), WriterProcess.class.getName()));
        command.addAll(List.of(directory.toString(), Long.toString(firstNumber), Boolean.toString(sync)));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            boolean earlyDeath = random.nextInt(10) == 0;
            String awaited = earlyDeath ? WriterProcess.STARTING : WriterProcess.READY;
            String line = output.readLine();
            while (line != null && !line.equals(awaited)) {
                line = output.readLine();
            }
            assertThat(line).as("the process began").isNotNull();
            // On a busy machine, the time until the kill may not suffice for any message.
            List<String> lines = new ArrayList<>();
            while (!earlyDeath && lines.size() < MIN_MESSAGES) {
                lines.add(Objects.requireNonNull(output.readLine(), "the process ended by itself"));
            }
            // This uses real time, because the instant of the kill must not matter.
            assertThat(process.waitFor(
                            random.nextInt(earlyDeath ? MAX_STARTUP_MILLIS : MAX_RUN_MILLIS), TimeUnit.MILLISECONDS))
                    .as("the process ended by itself")
                    .isFalse();
            // Not Process.destroyForcibly(), which discards output that has not been read yet.
            process.toHandle().destroyForcibly();
            output.lines().forEach(lines::add);
            for (String printed : lines) {
                String[] fields = printed.split(" ", -1);
                if (fields.length == 2 && fields[0].matches("[0-9]+")) {
                    ledger.acknowledged(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
                }
            }
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
    }
}
