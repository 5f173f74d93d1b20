package io.pharos.suite.internal.runner;

import java.io.IOException;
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

/**
 * Runs tests of a finished build for {@code ./verify}, in the checkout's root. It exits with 1 if a test fails. The arguments are:
 *
 * <ul>
 *   <li>{@code --tags=EXPRESSION}: a JUnit tag expression.
 *   <li>{@code --classes=PATTERNS}: see {@link ClassPatterns}.
 *   <li>{@code --changed=FILE}: only what the files listed in it can affect; see {@link Changes}.
 *   <li>{@code --background=PID}: a process of low priority, whose CPU time counts as idle.
 *   <li>{@code --report-suffix=TEXT}: keeps the reports apart from those of an earlier run.
 *   <li>{@code --variants}: also the fuzz targets, and the module {@code remoting} without epoll.
 *   <li>{@code -Dkey=value}: a property for the tests. {@code test.forks} limits the classes that run at a time, and
 *       {@code interop.forks} and {@code cluster.forks} limit those of that module and of that tag.
 * </ul>
 */
public final class Runner {
    private static final int LOAD_SAMPLE_MILLIS = 1_000;

    private final Path root;
    private final List<String> arguments;
    private final Schedule schedule;
    private final Concurrency concurrency;

    /** JVMs that have ended a class, and can take another. */
    private final List<Finished> idle = new ArrayList<>();

    private record Finished(TestClass test, Fork fork, boolean passed) {}

    private Runner(Path root, List<String> arguments) throws IOException {
        this.root = root;
        this.arguments = arguments;
        this.concurrency = new Concurrency(cores(), limit("test.forks", 2 * cores() + 1));
        this.schedule = new Schedule(
                select(),
                List.of(
                        // A cluster under load keeps two cores busy, and two that share them miss their timeouts.
                        new Schedule.Limit(TestClass::isCluster, limit("cluster.forks", Math.max(1, cores() / 2))),
                        new Schedule.Limit(TestClass::isInterop, limit("interop.forks", Integer.MAX_VALUE))));
    }

    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        System.exit(run(Path.of("").toAbsolutePath(), List.of(arguments)) ? 0 : 1);
    }

    /** Returns whether all tests have passed. */
    static boolean run(Path root, List<String> arguments) throws IOException, InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            return new Runner(root, arguments).runAll(new ExecutorCompletionService<>(threads));
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean runAll(CompletionService<Finished> running)
            throws IOException, InterruptedException, ExecutionException {
        boolean passed = true;
        MachineLoad load =
                new MachineLoad(option("--background").map(Long::valueOf).flatMap(ProcessHandle::of));
        while (schedule.hasWaiting() || schedule.running() > 0) {
            startClasses(running);
            Future<Finished> ended = running.poll(LOAD_SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            if (load.sinceLastSample().toMillis() >= LOAD_SAMPLE_MILLIS) {
                concurrency.adjust(load.sample(), schedule.running());
            }
            if (ended != null) {
                Finished finished = ended.get();
                passed &= finished.passed();
                schedule.finish(finished.test());
                idle.add(finished);
                closeUnneededJvms();
            }
        }
        return passed;
    }

    private void startClasses(CompletionService<Finished> running) throws IOException {
        while (concurrency.allowsAnother(schedule.running(), schedule.runningClusters())) {
            Optional<TestClass> next =
                    schedule.start(idle.stream().map(Finished::test).toList());
            if (next.isEmpty()) {
                return;
            }
            Fork fork = forkFor(next.get());
            running.submit(() -> run(next.get(), fork));
        }
    }

    private Fork forkFor(TestClass test) throws IOException {
        for (Finished finished : idle) {
            if (finished.test().sharesJvmWith(test)) {
                idle.remove(finished);
                return finished.fork();
            }
        }
        List<String> properties =
                arguments.stream().filter(argument -> argument.startsWith("-D")).toList();
        BuiltModule module = new BuiltModule(root, test.module());
        return new Fork(module, test.variant(), option("--tags").orElse("any() | none()"), properties);
    }

    private void closeUnneededJvms() throws InterruptedException {
        for (Finished finished : List.copyOf(idle)) {
            if (!finished.fork().isAlive() || !schedule.hasWaitingFor(finished.test())) {
                idle.remove(finished);
                finished.fork().close();
            }
        }
    }

    private Finished run(TestClass test, Fork fork) throws IOException {
        String suffix = test.variant().reportSuffix + option("--report-suffix").orElse("");
        List<String> lines = fork.run(test, test.name() + suffix);
        System.out.print(lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
        return new Finished(test, fork, lines.isEmpty() || !lines.get(0).startsWith(ClassReport.FAILED));
    }

    /** Each class can take 2 GB of memory with its servers, so a large machine does not use all its cores. */
    private static int cores() {
        return Math.min(Runtime.getRuntime().availableProcessors(), 4);
    }

    private List<TestClass> select() throws IOException {
        ClassPatterns patterns = new ClassPatterns(option("--classes").orElse("*"));
        List<TestClass> classes = new ArrayList<>();
        for (BuiltModule module : BuiltModule.allIn(root)) {
            classes.addAll(module.testClasses(patterns));
        }
        Optional<String> changed = option("--changed");
        if (changed.isPresent()) {
            classes = new Changes(root, classes).affectedBy(Files.readAllLines(root.resolve(changed.get())));
        }
        return classes.stream().flatMap(this::variants).toList();
    }

    private Stream<TestClass> variants(TestClass test) {
        if (!arguments.contains("--variants")) {
            return test.variant() == Variant.ORDINARY ? Stream.of(test) : Stream.empty();
        }
        return test.module().equals("remoting") ? Stream.of(test, test.with(Variant.NIO)) : Stream.of(test);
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
