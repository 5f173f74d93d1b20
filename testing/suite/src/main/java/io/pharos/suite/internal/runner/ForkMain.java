package io.pharos.suite.internal.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** The main class of a {@link Fork}. Each line of its input names a class, its report and its methods. */
public final class ForkMain {
    static final String PRINT = "runner-print:";
    static final String DONE = "runner-done";
    static final String EXIT = "exit";

    private final Launcher launcher = LauncherFactory.openSession().getLauncher();
    private final PrintStream runner;
    private final Output output;
    private final Path reports;
    private final String tags;

    private ForkMain(PrintStream runner, Output output, Path reports, String tags) {
        this.runner = runner;
        this.output = output;
        this.reports = reports;
        this.tags = tags;
    }

    /** The arguments are the directory for reports, and a tag expression. */
    public static void main(String[] arguments) {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        PrintStream runner = new PrintStream(System.out, true, UTF_8);
        PrintStream errors = System.err;
        Output output = new Output();
        System.setIn(InputStream.nullInputStream());
        System.setOut(new PrintStream(output, true, UTF_8));
        System.setErr(System.out);
        int exitCode = 1;
        try {
            ForkMain fork = new ForkMain(runner, output, Path.of(arguments[0]), arguments[1]);
            for (String line = commands.readLine(); line != null && !line.equals(EXIT); line = commands.readLine()) {
                String[] words = line.split(" ", 3);
                fork.run(words[0], words[1], words[2]);
            }
            exitCode = 0;
        } catch (Throwable failure) {
            failure.printStackTrace(errors);
        }
        // Threads that a test has left must not keep the JVM alive.
        System.exit(exitCode);
    }

    private void run(String className, String reportName, String methods) throws IOException {
        PostDiscoveryFilter byName = test -> FilterResult.includedIf(test.getSource()
                .map(source -> !(source instanceof MethodSource method)
                        || method.getMethodName().matches(methods))
                .orElse(true));
        TestPlan plan = launcher.discover(LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(className))
                .filters(TagFilter.includeTags(tags), byName)
                .build());
        if (plan.containsTests()) {
            output.switchTo(reports.resolve(reportName + "-output.txt"));
            ClassReport report = new ClassReport(reportName);
            long startNanos = System.nanoTime();
            double cpuSeconds = CpuTime.seconds();
            launcher.execute(plan, report);
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            report.write(reports, seconds, CpuTime.seconds() - cpuSeconds);
            runner.println();
            report.lines(seconds).forEach(line -> runner.println(PRINT + line));
        }
        runner.println(DONE);
    }

    /** Stays the same object for all classes, because loggers keep the stream that they have first seen. */
    private static final class Output extends FilterOutputStream {
        Output() {
            super(OutputStream.nullOutputStream());
        }

        synchronized void switchTo(Path file) throws IOException {
            out.close();
            out = new FileOutputStream(file.toFile());
        }

        @Override
        public synchronized void write(int value) throws IOException {
            out.write(value);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }
    }
}
