package io.pharos.suite.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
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

/** Sums up Surefire's reports at the end of {@code ./verify}. It runs from source after a failed build too, so it uses only the JDK. */
public final class Summary {
    private static final int SLOWEST = 10;

    private final Map<String, Double> secondsByClass = new HashMap<>();
    private final Set<String> notTested = new TreeSet<>();
    private final List<String> failed = new ArrayList<>();
    private int passed;
    private int skipped;

    Summary() {}

    /** Prints the summary of these report directories, and exits with 1 if a test has failed or none has run. */
    public static void main(String[] directories) throws IOException {
        Summary summary = new Summary();
        for (String directory : directories) {
            summary.read(Path.of(directory));
        }
        summary.lines().forEach(System.out::println);
        System.exit(summary.isSuccess() ? 0 : 1);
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
        // Surefire appends the stage in parentheses.
        String name = suite.getAttribute("name").replaceFirst("\\(.*", "");
        secondsByClass.merge(name, Double.parseDouble(suite.getAttribute("time")), Double::sum);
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

    private static boolean has(Element test, String child) {
        return test.getElementsByTagName(child).getLength() > 0;
    }

    boolean isSuccess() {
        return failed.isEmpty() && passed + skipped > 0;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>(notTested);
        lines.add("Slowest classes:");
        secondsByClass.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST)
                .forEach(slow -> lines.add(String.format(Locale.ROOT, "%6.0f s  %s", slow.getValue(), slow.getKey())));
        failed.forEach(test -> lines.add("FAILED: " + test));
        lines.add("Tests: " + passed + " passed, " + failed.size() + " failed, " + skipped + " skipped");
        return lines;
    }
}
