package io.pharos.suite.internal.runner;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs tests of a finished build for {@code ./verify}, in the checkout's root. It exits with 1 if a test fails. The arguments are:
 *
 * <ul>
 *   <li>{@code --tags=EXPRESSION}: a JUnit tag expression.
 *   <li>{@code --classes=PATTERNS}: see {@link ClassPatterns}.
 *   <li>{@code --changed=FILE}: only what the files listed in it can affect; see {@link Changes}.
 *   <li>{@code --report-suffix=TEXT}: keeps the reports apart from those of an earlier run.
 *   <li>{@code --variants}: also the fuzz targets, and the module {@code remoting} without epoll.
 *   <li>{@code -Dkey=value}: a property for the tests. {@code test.forks} limits the classes that run at a time, and
 *       {@code interop.forks} and {@code cluster.forks} limit those of that module and of that tag.
 * </ul>
 */
public final class Runner {
    private static final int LOAD_SAMPLE_MILLIS = 1_500;

    private final Path root;
    private final List<String> arguments;
    private final Schedule schedule;
    private final int forks;
    private final Concurrency concurrency;

    private Runner(Path root, List<String> arguments) throws IOException {
        this.root = root;
        this.arguments = arguments;
        this.forks = limit("test.forks", 3 * cores());
        this.concurrency = new Concurrency(cores(), forks);
        this.schedule = new Schedule(
                select(),
                List.of(
                        new Schedule.Limit(TestClass::isCluster, limit("cluster.forks", cores())),
                        new Schedule.Limit(
                                test -> test.module().equals("interop"), limit("interop.forks", Integer.MAX_VALUE))));
    }

    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        System.exit(run(Path.of("").toAbsolutePath(), List.of(arguments)) ? 0 : 1);
    }

    /** Returns whether all tests have passed. */
    static boolean run(Path root, List<String> arguments) throws IOException, InterruptedException, ExecutionException {
        Runner runner = new Runner(root, arguments);
        ExecutorService threads = Executors.newFixedThreadPool(runner.forks);
        OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        try {
            CompletionService<Boolean> slots = new ExecutorCompletionService<>(threads);
            for (int slot = 0; slot < runner.forks; slot++) {
                slots.submit(runner::work);
            }
            boolean passed = true;
            int open = runner.forks;
            while (open > 0) {
                Future<Boolean> ended = slots.poll(LOAD_SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
                if (ended == null) {
                    runner.adjustTo(machine.getCpuLoad());
                } else {
                    passed &= ended.get();
                    open--;
                }
            }
            return passed;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Each class can take 2 GB of memory with its servers, so a large machine does not use all its cores. */
    private static int cores() {
        return Math.min(Runtime.getRuntime().availableProcessors(), 4);
    }

    private List<TestClass> select() throws IOException {
        ClassPatterns patterns = new ClassPatterns(option("--classes").orElse("*"));
        Optional<String> list = option("--changed");
        Changes changes = list.isEmpty() ? null : new Changes(root, Files.readAllLines(root.resolve(list.get())));
        List<TestClass> classes = new ArrayList<>();
        try (Stream<Path> directories = Files.list(root)) {
            for (Path directory : directories.sorted().toList()) {
                classes.addAll(new BuiltModule(directory).testClasses(patterns));
            }
        }
        return classes.stream()
                .filter(test -> changes == null || changes.affect(test))
                .flatMap(this::variants)
                .toList();
    }

    private Stream<TestClass> variants(TestClass test) {
        if (!arguments.contains("--variants")) {
            return test.variant() == Variant.ORDINARY ? Stream.of(test) : Stream.empty();
        }
        return test.module().equals("remoting") ? Stream.of(test, test.with(Variant.NIO)) : Stream.of(test);
    }

    /** Runs classes until none is waiting, and returns whether they have passed. */
    private boolean work() throws IOException, InterruptedException {
        List<String> properties =
                arguments.stream().filter(argument -> argument.startsWith("-D")).toList();
        boolean passed = true;
        TestClass test = next(null);
        while (test != null) {
            BuiltModule module = new BuiltModule(root.resolve(test.module()));
            Fork fork = new Fork(module, test.variant(), option("--tags").orElse("any() | none()"), properties);
            try {
                TestClass previous;
                do {
                    passed &= run(test, fork);
                    previous = test;
                    test = next(previous);
                } while (test != null && test.sharesJvmWith(previous) && fork.isAlive());
            } finally {
                fork.close();
            }
        }
        return passed;
    }

    private boolean run(TestClass test, Fork fork) throws IOException {
        String suffix = test.variant().reportSuffix + option("--report-suffix").orElse("");
        List<String> lines = fork.run(test, test.name() + suffix);
        System.out.print(lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
        return lines.isEmpty() || !lines.get(0).startsWith(ClassReport.FAILED);
    }

    private synchronized void adjustTo(double load) {
        concurrency.adjust(load, schedule.running());
        notifyAll();
    }

    private synchronized @Nullable TestClass next(@Nullable TestClass finished) throws InterruptedException {
        if (finished != null) {
            schedule.finish(finished);
            notifyAll();
        }
        while (schedule.hasWaiting()) {
            Optional<TestClass> test =
                    schedule.running() < concurrency.allowed() ? schedule.start(finished) : Optional.empty();
            if (test.isPresent()) {
                // The others may have nothing left to wait for.
                notifyAll();
                return test.get();
            }
            wait();
        }
        return null;
    }

    private int limit(String property, int defaultValue) {
        String value = option("-D" + property).orElse(Integer.toString(defaultValue));
        if (!value.matches("[1-9]\\d{0,9}")) {
            throw new IllegalArgumentException(property + " must be a positive number, but is '" + value + "'");
        }
        return Integer.parseInt(value);
    }

    /** The last value counts, so that a user's option overrides the one of {@code ./verify}. */
    private Optional<String> option(String name) {
        return arguments.stream()
                .filter(argument -> argument.startsWith(name + "="))
                .reduce((first, second) -> second)
                .map(argument -> argument.substring(name.length() + 1));
    }
}
