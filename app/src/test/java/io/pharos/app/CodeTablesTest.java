package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.testkit.ManualTable;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables of response codes and extension requests from the code and its Javadoc, and compares them with
 * the manual. With {@code -Dtables.write=true}, it writes them into the manual first.
 */
class CodeTablesTest {
    private static final Path PROTOCOL = Path.of("../protocol/src/main/java");
    private static final Path BROKER = Path.of("../broker/src/main/java");
    private static final int FIRST_EXTENSION = 31_000;
    private static final int LAST_EXTENSION = 31_299;

    /** Every constant of these files is a response code. */
    private static final Set<String> CODE_FILES = Set.of("ResponseCode.java", "PopCodes.java", "ExtensionCodes.java");

    private static final String JAVADOC = "/\\*\\*((?:[^*]++|\\*(?!/))*+)\\*/";
    private static final Pattern CONSTANT =
            Pattern.compile("(?:" + JAVADOC + "\\s*)?(?:public|private) static final int (\\w+) = ([\\d_]+);");
    private static final Pattern TYPE_COMMENT = Pattern.compile("(?m)^" + JAVADOC);

    /** The Javadoc of a response code in any other file. */
    private static final Pattern MARKED = Pattern.compile("Response code (\\w+): (.*)");

    @Test
    void responseCodesAreDocumented() throws IOException {
        Map<Integer, String> rows = new TreeMap<>();
        for (Path file : sources(PROTOCOL, BROKER)) {
            boolean onlyCodes = CODE_FILES.contains(file.getFileName().toString());
            for (MatchResult constant :
                    CONSTANT.matcher(Files.readString(file)).results().toList()) {
                String comment = constant.group(1) == null ? "" : markdown(constant.group(1));
                Matcher marked = MARKED.matcher(comment);
                if (marked.matches()) {
                    add(rows, number(constant.group(3)), marked.group(1), marked.group(2));
                } else if (onlyCodes) {
                    add(rows, number(constant.group(3)), constant.group(2), comment);
                }
            }
        }
        new ManualTable("response-codes.md", "| Code | Name | Meaning and remedy |").check(rows.values());
    }

    @Test
    void extensionRequestsAreDocumented() throws Exception {
        Map<Integer, String> rows = new TreeMap<>();
        for (Path file : sources(PROTOCOL)) {
            String source = Files.readString(file);
            if (!source.contains("static final RequestSpec<")) {
                continue;
            }
            for (RequestSpec<?> spec : specs(file)) {
                if (spec.code() >= FIRST_EXTENSION && spec.code() <= LAST_EXTENSION) {
                    assertThat(source).as("the Javadoc of %s", spec.name()).containsPattern(TYPE_COMMENT);
                    put(rows, spec.code(), spec.name(), "");
                }
            }
        }
        new ManualTable("protocol-extensions.md", "| Code | Request |").check(rows.values());
    }

    private static List<RequestSpec<?>> specs(Path file) throws ReflectiveOperationException {
        String type = PROTOCOL.relativize(file).toString().replace(".java", "").replace('/', '.');
        List<RequestSpec<?>> specs = new ArrayList<>();
        for (Field field : Class.forName(type).getFields()) {
            if (Modifier.isStatic(field.getModifiers()) && field.get(null) instanceof RequestSpec<?> spec) {
                specs.add(spec);
            }
        }
        return specs;
    }

    private static void add(Map<Integer, String> rows, int code, String name, String text) {
        assertThat(text).as("the Javadoc of %s", name).isNotEmpty();
        String sentence = text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
        put(rows, code, name, " " + sentence + " |");
    }

    private static void put(Map<Integer, String> rows, int code, String name, String furtherCells) {
        assertThat(rows.put(code, "| " + code + " | `" + name + "` |" + furtherCells))
                .as("another use of the code of %s", name)
                .isNull();
    }

    private static String markdown(String javadoc) {
        return javadoc.replaceAll("\\s*\\n\\s*\\*?\\s*", " ")
                .replaceAll("\\{@(?:code|link) #?([^}]*)}", "`$1`")
                .strip();
    }

    private static int number(String literal) {
        return Integer.parseInt(literal.replace("_", ""));
    }

    private static List<Path> sources(Path... roots) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }
}
