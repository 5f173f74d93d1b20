package io.pharos.suite.internal.runner;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * A module after Maven has built it. The root POM writes the class path and the JVM options of its tests to {@code target}.
 *
 * @param name its path in the checkout, such as {@code broker} or {@code testing/interop}
 */
record BuiltModule(Path root, String name) {
    static final String NAME = "(?:testing/)?[\\w-]+";

    /** The directories of a checkout that have sources. */
    static List<BuiltModule> allIn(Path root) throws IOException {
        try (Stream<Path> directories = Files.walk(root, 2)) {
            return directories
                    .filter(directory -> Files.isDirectory(directory.resolve("src")))
                    .map(directory -> root.relativize(directory).toString())
                    .filter(name -> name.matches(NAME))
                    .sorted()
                    .map(name -> new BuiltModule(root, name))
                    .toList();
        }
    }

    Path directory() {
        return root.resolve(name);
    }

    Path reports() {
        return directory().resolve("target/surefire-reports");
    }

    Path jvmOptions() {
        return directory().resolve("target/test-classes/test-jvm.options");
    }

    List<String> classPath() {
        List<String> entries = new ArrayList<>();
        entries.add(directory().resolve("target/test-classes").toString());
        entries.add(directory().resolve("target/classes").toString());
        try {
            String dependencies = Files.readString(directory().resolve("target/test.classpath"));
            entries.addAll(List.of(dependencies.strip().split(File.pathSeparator, -1)));
        } catch (IOException e) {
            throw new UncheckedIOException("the module " + name() + " is not built", e);
        }
        return entries;
    }

    /** Whether it is the other module, or its tests have the other one on their class path. */
    boolean uses(Path otherModule) {
        return classPath().stream().anyMatch(entry -> Path.of(entry).startsWith(otherModule));
    }

    /** Lists them by their sources, because the classes of a deleted test can stay in {@code target}. */
    List<TestClass> testClasses(ClassPatterns patterns) throws IOException {
        Path sources = directory().resolve("src/test/java");
        if (!Files.isDirectory(sources)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(sources)) {
            List<String> names = files.map(file -> sources.relativize(file).toString())
                    .filter(file -> file.matches(".*(Test|Properties|Fuzz)\\.java"))
                    .map(file -> file.replace(".java", "").replace(File.separatorChar, '.'))
                    .filter(name -> patterns.methodsOf(name).isPresent())
                    .sorted()
                    .toList();
            return names.isEmpty() ? List.of() : describe(names, patterns);
        }
    }

    private List<TestClass> describe(List<String> names, ClassPatterns patterns) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath()) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        List<TestClass> classes = new ArrayList<>();
        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new))) {
            for (String name : names) {
                Class<?> type = load(name, loader);
                if (!Modifier.isAbstract(type.getModifiers())) {
                    Variant variant = name.endsWith("Fuzz") ? Variant.FUZZ : Variant.ORDINARY;
                    String methods = patterns.methodsOf(name).orElseThrow();
                    classes.add(new TestClass(name(), name, tagsOf(type), variant, methods));
                }
            }
        }
        return classes;
    }

    private static Set<String> tagsOf(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredAnnotationsByType(Tag.class)))
                .map(Tag::value)
                .collect(Collectors.toSet());
    }

    private static Class<?> load(String name, ClassLoader loader) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("the test " + name + " is not compiled", e);
        }
    }
}
