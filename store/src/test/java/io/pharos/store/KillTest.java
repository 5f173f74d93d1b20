package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.store.internal.log.Segment;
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
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kills a process that stores messages, again and again, and looks at what it leaves behind. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class KillTest {
    private static final Logger LOG = LoggerFactory.getLogger(KillTest.class);
    private static final int KILLS = Soak.count(12, 300);
    private static final int MOST_LIFE_MILLIS = 300;

    /** What opening a folder takes, about. */
    private static final int MOST_START_MILLIS = 50;

    private static final long NUMBERS_PER_LIFE = 1_000_000_000L;

    /** A folder grows with each life, and with it the time to read it all. */
    private static final int LIVES_PER_FOLDER = 25;

    @TempDir
    private Path root;

    @Test
    void whatWasAcknowledgedOutlivesKillsAtAnyInstant() throws Exception {
        long seed = Soak.seed();
        SplittableRandom random = new SplittableRandom(seed);
        int acknowledged = 0;
        DeedLedger ledger = new DeedLedger();
        for (int life = 0; life < KILLS; life++) {
            if (life % LIVES_PER_FOLDER == 0) {
                acknowledged += ledger.size();
                ledger = new DeedLedger();
            }
            Path folder = root.resolve("store-" + life / LIVES_PER_FOLDER);
            boolean sync = life % 3 > 0;
            liveAndDie(folder, sync, life * NUMBERS_PER_LIFE, random, ledger);
            damage(DeedWriter.settings(folder, sync), random);
            // Now and then one dies, or is killed while it looks for what the last one left, before anybody closes.
            if (random.nextInt(3) > 0 || life % LIVES_PER_FOLDER == LIVES_PER_FOLDER - 1 || life == KILLS - 1) {
                try (MessageStore store = StoreRig.open(DeedWriter.settings(folder, sync))) {
                    ledger.check(store);
                    ledger.checkKeys(store);
                } catch (AssertionError | IOException failure) {
                    throw new AssertionError("after life " + life + " of seed " + seed, failure);
                }
            }
        }
        acknowledged += ledger.size();
        LOG.info("killed and opened again kills=[{}] acknowledged=[{}] lost=[0] torn=[0]", KILLS, acknowledged);
        assertThat(acknowledged).as("messages acknowledged").isGreaterThan(KILLS * 10);
    }

    /** Takes away, now and then, what the log can replace, or leaves a segment that was only begun. */
    private static void damage(StoreSettings settings, SplittableRandom random) throws IOException {
        FileOps files = FileOps.system();
        switch (random.nextInt(6)) {
            case 0 -> {
                for (Path file : files.list(settings.indexFolder())) {
                    Files.delete(file);
                }
                Files.deleteIfExists(settings.indexFolder());
            }
            case 1 -> {
                Path queue = settings.queueFolder().resolve(Deed.TOPIC).resolve("0");
                Optional<Path> last = files.list(queue).stream().max(Comparator.naturalOrder());
                if (last.isPresent()) {
                    Files.write(last.get(), new byte[0]);
                }
            }
            case 2 -> {
                Files.createDirectories(settings.commitLog());
                long whole = files.list(settings.commitLog()).stream()
                        .filter(file -> file.toFile().length() == DeedWriter.SEGMENT)
                        .count();
                Files.write(settings.commitLog().resolve(Segment.name(whole * DeedWriter.SEGMENT)), new byte[0]);
            }
            default -> {}
        }
    }

    private static void liveAndDie(
            Path folder, boolean sync, long firstNumber, SplittableRandom random, DeedLedger ledger) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto", "-Xmx256m"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), DeedWriter.class.getName()));
        command.addAll(List.of(folder.toString(), Long.toString(firstNumber), Boolean.toString(sync)));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            boolean earlyDeath = random.nextInt(10) == 0;
            String awaited = earlyDeath ? DeedWriter.STARTING : DeedWriter.READY;
            String line = output.readLine();
            while (line != null && !line.equals(awaited)) {
                line = output.readLine();
            }
            assertThat(line).as("the process began").isNotNull();
            // The time is the machine's own: where it hits is what must not matter.
            assertThat(process.waitFor(
                            random.nextInt(earlyDeath ? MOST_START_MILLIS : MOST_LIFE_MILLIS), TimeUnit.MILLISECONDS))
                    .as("the process ended by itself")
                    .isFalse();
            // Not the process's own method: that one throws away what was written and not read yet.
            process.toHandle().destroyForcibly();
            for (line = output.readLine(); line != null; line = output.readLine()) {
                String[] fields = line.split(" ", -1);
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
