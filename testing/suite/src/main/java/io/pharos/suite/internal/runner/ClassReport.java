package io.pharos.suite.internal.runner;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** The results of one class, for the console and as a report in Surefire's format. */
final class ClassReport implements TestExecutionListener {
    static final String FAILED = "FAILED";

    private static final int MAX_TRACE_LINES = 60;
    private static final String FRAMEWORK_FRAME = "\\s+at (org\\.junit|net\\.jqwik|java\\.base|org\\.awaitility).*";

    private enum Outcome {
        PASSED,
        SKIPPED,
        FAILURE
    }

    private record Result(String name, double seconds, Outcome outcome, String text) {}

    private final String className;
    private final List<Result> results = new CopyOnWriteArrayList<>();
    private final Map<TestIdentifier, Long> startNanos = new ConcurrentHashMap<>();

    ClassReport(String className) {
        this.className = className;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        startNanos.put(test, System.nanoTime());
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        results.add(new Result(test.getLegacyReportingName(), 0, Outcome.SKIPPED, reason));
    }

    /** A container, such as the class, counts as a test if it does not pass. */
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Outcome outcome = switch (result.getStatus()) {
            case SUCCESSFUL -> Outcome.PASSED;
            case ABORTED -> Outcome.SKIPPED;
            case FAILED -> Outcome.FAILURE;
        };
        if (test.isTest() || outcome != Outcome.PASSED) {
            long nowNanos = System.nanoTime();
            StringWriter trace = new StringWriter();
            result.getThrowable().ifPresent(cause -> cause.printStackTrace(new PrintWriter(trace)));
            double seconds = (nowNanos - startNanos.getOrDefault(test, nowNanos)) / 1e9;
            results.add(new Result(test.getLegacyReportingName(), seconds, outcome, trace.toString()));
        }
    }

    void fail(String name, String text) {
        results.add(new Result(name, 0, Outcome.FAILURE, text));
    }

    /** One line for the class, and the cause of each failure. */
    List<String> lines(double seconds) {
        List<Result> failures = results.stream()
                .filter(result -> result.outcome() == Outcome.FAILURE)
                .toList();
        List<String> lines = new ArrayList<>();
        lines.add(
                String.format(Locale.ROOT, "%-6s %6.1f s  %s", failures.isEmpty() ? "ok" : FAILED, seconds, className));
        for (Result failure : failures) {
            lines.add("  " + failure.name());
            failure.text()
                    .lines()
                    .filter(line -> !line.matches(FRAMEWORK_FRAME))
                    .limit(MAX_TRACE_LINES)
                    .forEach(line -> lines.add("    " + printable(line)));
        }
        return lines;
    }

    void write(Path directory, double seconds, double cpuSeconds) throws IOException {
        try (Writer file = Files.newBufferedWriter(directory.resolve("TEST-" + className + ".xml"))) {
            XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(file);
            xml.writeStartElement("testsuite");
            xml.writeAttribute("name", className);
            xml.writeAttribute("time", format(seconds));
            xml.writeAttribute("cpu", format(cpuSeconds));
            for (Result result : results) {
                xml.writeCharacters("\n");
                xml.writeStartElement("testcase");
                xml.writeAttribute("name", printable(result.name()));
                xml.writeAttribute("time", format(result.seconds()));
                if (result.outcome() != Outcome.PASSED) {
                    xml.writeStartElement(result.outcome().name().toLowerCase(Locale.ROOT));
                    xml.writeCharacters(printable(result.text()));
                    xml.writeEndElement();
                }
                xml.writeEndElement();
            }
            xml.writeEndDocument();
            xml.close();
        } catch (XMLStreamException e) {
            throw new IOException("cannot write the report of " + className, e);
        }
    }

    private static String format(double seconds) {
        return String.format(Locale.ROOT, "%.3f", seconds);
    }

    /** Tests of hostile input put characters into their names and messages that XML forbids, or that a terminal obeys. */
    private static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cs}\\x{FFFE}\\x{FFFF}&&[^\n\t]]", "?");
    }
}
