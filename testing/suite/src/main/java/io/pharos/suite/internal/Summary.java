package io.pharos.suite.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Sums up the test reports at the end of {@code ./verify}. It runs from source after a failed build too, so it uses only the JDK. */
public final class Summary {
    private static final int SLOWEST = 10;

    private final List<Map.Entry<Double, String>> times = new ArrayList<>();
    private final Set<String> notTested = new TreeSet<>();
    private final List<String> failed = new ArrayList<>();
    private int passed;
    private int skipped;

    Summary() {}

    /**
     * Prints the summary of the given report directories, and exits with 1 if a test has failed. It does so too if none has run,
     * unless an argument is {@code --allow-none}.
     */
    public static void main(String[] arguments) throws IOException {
        List<String> directories = new ArrayList<>(List.of(arguments));
        boolean allowNone = directories.remove("--allow-none");
        Summary summary = new Summary();
        for (String directory : directories) {
            summary.read(Path.of(directory));
        }
        summary.lines().forEach(System.out::println);
        System.exit(summary.isSuccess() || (allowNone && summary.failed.isEmpty()) ? 0 : 1);
    }

    void read(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                if (file.toString().endsWith(".xml")) {
                    readReport(file);
                } else if (file.toString().endsWith("-output.txt")) {
                    new String(Files.readAllBytes(file), UTF_8)
                            .lines()
                            .filter(line -> line.startsWith("NOT TESTED: "))
                            .forEach(notTested::add);
                }
            }
        }
    }

    private void readReport(Path file) throws IOException {
        Element suite;
        try {
            suite = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(file.toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException unreadable) {
            failed.add("the unreadable report " + file);
            return;
        }
        String name = suite.getAttribute("name");
        // Surefire does not report CPU time.
        String cpu = suite.hasAttribute("cpu") ? format(suite, "cpu") + " of CPU" : "";
        times.add(Map.entry(seconds(suite, "time"), format(suite, "time") + cpu + "  " + name));
        NodeList tests = suite.getElementsByTagName("testcase");
        for (int index = 0; index < tests.getLength(); index++) {
            Element test = (Element) tests.item(index);
            if (has(test, "failure") || has(test, "error")) {
                failed.add(name + "#" + test.getAttribute("name"));
            } else if (has(test, "skipped")) {
                skipped++;
            } else {
                passed++;
            }
        }
    }

    private static double seconds(Element suite, String attribute) {
        return Double.parseDouble(suite.getAttribute(attribute));
    }

    private static String format(Element suite, String attribute) {
        return String.format(Locale.ROOT, "%6.0f s", seconds(suite, attribute));
    }

    private static boolean has(Element test, String child) {
        return test.getElementsByTagName(child).getLength() > 0;
    }

    boolean isSuccess() {
        return failed.isEmpty() && passed + skipped > 0;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>(notTested);
        lines.add("Slowest classes:");
        times.stream()
                .sorted(Map.Entry.<Double, String>comparingByKey().reversed())
                .limit(SLOWEST)
                .forEach(slow -> lines.add(slow.getValue()));
        failed.forEach(test -> lines.add("FAILED: " + test));
        lines.add("Tests: " + passed + " passed, " + failed.size() + " failed, " + skipped + " skipped");
        return lines;
    }
}
