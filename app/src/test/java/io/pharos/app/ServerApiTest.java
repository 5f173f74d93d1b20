package io.pharos.app;

import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.core.domain.JavaModifier.SYNTHETIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * A release freezes every public type and member outside the packages named {@code internal}. In the modules that applications
 * do not call, that must be a decision, so {@code server-api.txt} lists them all.
 */
class ServerApiTest {
    private static final Path LIST = Path.of("src/test/resources/server-api.txt");
    private static final String PREFIX = "io.pharos.";
    private static final String FOR_APPLICATIONS = "io\\.pharos\\.(client|admin|testkit)\\b.*";
    private static final Set<String> GENERATED = Set.of("equals(Object)", "hashCode()", "toString()");

    @Test
    void everyPublicTypeAndMemberIsListed() throws IOException {
        Set<String> unlisted = declared();
        unlisted.removeAll(listed());

        assertThat(unlisted)
                .withFailMessage(
                        "The next release would freeze these. Make them package-private, or move them to a package named"
                                + " internal. If they are meant as API, add them to app/%s:%n%s",
                        LIST, String.join("\n", unlisted))
                .isEmpty();
    }

    @Test
    void everythingListedStillExists() throws IOException {
        Set<String> missing = listed();
        missing.removeAll(declared());

        assertThat(missing)
                .as("listed in app/%s, and no longer declared; released API must stay", LIST)
                .isEmpty();
    }

    @Test
    void whatOtherPackagesCanReachCounts() {
        JavaClass visible = new ClassFileImporter().importClass(AssertionError.class);

        assertThat(signatures(List.of(visible)))
                .contains("java.lang.AssertionError", "java.lang.AssertionError <init>(String,Throwable)")
                .doesNotContain("java.lang.AssertionError <init>(String)", "java.lang.AssertionError serialVersionUID");
    }

    private static Set<String> declared() {
        return signatures(ArchitectureTest.CLASSES.stream()
                .filter(type -> !type.getPackageName().matches(FOR_APPLICATIONS + "|.*\\.internal\\b.*"))
                .toList());
    }

    private static Set<String> signatures(Collection<JavaClass> types) {
        Set<String> signatures = new TreeSet<>();
        for (JavaClass type : types.stream().filter(ServerApiTest::isReachable).toList()) {
            String name = type.getName().replace(PREFIX, "");
            signatures.add(name);
            type.getMembers().stream()
                    .filter(ServerApiTest::isVisible)
                    .map(ServerApiTest::signature)
                    .filter(member -> !GENERATED.contains(member))
                    .forEach(member -> signatures.add(name + " " + member));
        }
        return signatures;
    }

    private static boolean isReachable(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass().map(ServerApiTest::isReachable).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        return !element.getModifiers().contains(SYNTHETIC)
                && (element.getModifiers().contains(PUBLIC)
                        || element.getModifiers().contains(PROTECTED));
    }

    private static String signature(JavaMember member) {
        return member instanceof JavaCodeUnit code
                ? code.getRawParameterTypes().stream()
                        .map(JavaClass::getSimpleName)
                        .collect(Collectors.joining(",", member.getName() + "(", ")"))
                : member.getName();
    }

    /** Each line has a type and any number of its members. A type may have several lines. */
    private static Set<String> listed() throws IOException {
        Set<String> signatures = new TreeSet<>();
        for (String line : Files.readAllLines(LIST)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                List<String> words = List.of(line.strip().split(" +", -1));
                signatures.add(words.get(0));
                words.stream().skip(1).forEach(member -> signatures.add(words.get(0) + " " + member));
            }
        }
        return signatures;
    }
}
