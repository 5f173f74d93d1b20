package io.pharos.interop.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.interop.program.Cluster.Servers;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Searches with fresh seeds. {@code design/testing.md} lists its options. */
@Tag(Tags.SOAK)
class ProgramSearchTest {
    private static final int BATCH_SIZE = Integer.getInteger("programs", 40);

    private final AtomicLong seeds = new AtomicLong(Soak.seed());
    private final List<Failure> failures = new CopyOnWriteArrayList<>();
    private final long deadline =
            System.nanoTime() + Duration.ofMinutes(Long.getLong("minutes", 0)).toNanos();

    private record Failure(long seed, Topology topology, Result result) {
        @Override
        public String toString() {
            return "seed " + seed + ", " + topology + ", " + result;
        }
    }

    @Test
    void apacheClientsGetWhatTheyAreOwed() throws Exception {
        String build = System.getProperty("build");
        Search search = new Search(
                getClass().getSimpleName(),
                new Servers(
                        build == null
                                ? Lab.ownClasspath()
                                : PreviousBuild.valueOf(build).classpath()),
                Boolean.parseBoolean(System.getProperty("apache", "true")));

        Stream.generate(() -> BatchRun.inBackground(() -> searchUntilDeadline(search)))
                .limit(Integer.getInteger("batches", 1))
                .toList()
                .forEach(CompletableFuture::join);

        System.out.printf(
                "%s programs, %s of them also on Apache RocketMQ, %d failed%n",
                search.programs, search.compared, failures.size());
        System.out.println(search.coverage);
        assertThat(failures).withFailMessage(() -> report(search)).isEmpty();
    }

    private Void searchUntilDeadline(Search search) {
        do {
            long seed = seeds.getAndIncrement();
            Batch batch = new Generator(seed).batch(BATCH_SIZE);
            for (Result result : search.failures(Long.toString(seed), batch)) {
                failures.add(new Failure(seed, batch.topology(), result));
                System.out.println(failures.get(failures.size() - 1));
            }
            System.out.println("seed " + seed + " has ended: " + batch.topology() + " " + batch.faults());
        } while (System.nanoTime() - deadline < 0);
        return null;
    }

    private String report(Search search) {
        Failure first = failures.get(0);
        long end = System.nanoTime()
                + Duration.ofMinutes(Long.getLong("shrink", 15)).toNanos();
        Program shrunk = search.shrink(first.topology, first.result, () -> System.nanoTime() - end < 0);
        return failures.stream().map(String::valueOf).collect(Collectors.joining("\n"))
                + "\nThe first one, shrunk:\n    " + shrunk
                + "\nReplay: ./verify --soak ProgramSearchTest -Dseed=" + first.seed + " -Dprograms=" + BATCH_SIZE;
    }
}
