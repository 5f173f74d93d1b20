package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.OutsideProject;
import io.pharos.interop.peer.Release;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads the class files that an application gets from Pharos, so it also checks code that no other test runs there. */
@Tag(Tags.INTEGRATION)
class ClientLibrariesTest {
    private static final String NETTY = "io/netty/";
    private static final String OLDEST_NETTY = "netty-all-4.1.65.Final.jar";

    /** Netty 4.2 does not call it on Java 25, as {@link ExamplesTest} shows. */
    @Test
    void noLibraryOfTheClientButNettyUsesUnsafe() throws IOException {
        List<String> users = new ArrayList<>();
        for (String jar :
                Files.readString(Path.of("../../examples/target/classpath.txt")).split(":", -1)) {
            if (classesIn(Path.of(jar)).stream().anyMatch(type -> mentions(type, "sun/misc/Unsafe"))) {
                users.add(Path.of(jar).getFileName().toString());
            }
        }

        assertThat(users).singleElement().asString().startsWith("netty-common-");
    }

    /** The embedded broker's gRPC API requires Netty 4.2, and says so. */
    @Test
    void librariesUseOnlyWhatTheOldestNettyHas() throws IOException {
        List<Path> modules = OutsideProject.MODULES.stream()
                .filter(module -> !module.equals("grpc"))
                .map(OutsideProject::jarOf)
                .toList();
        List<String> faults = new ArrayList<>();
        int checked = 0;
        try (URLClassLoader loader = withOldestNetty(modules)) {
            ClassFile verifier = ClassFile.of(
                    ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(loader)));
            for (Path module : modules) {
                for (ClassModel type : classesIn(module)) {
                    if (mentions(type, NETTY)) {
                        checked++;
                        String name = type.thisClass().asInternalName();
                        entriesOf(type)
                                .filter(entry -> isMissing(entry, loader))
                                .forEach(entry -> faults.add(name + " needs " + entry));
                        verifier.verify(type).forEach(error -> faults.add(name + ": " + error.getMessage()));
                    }
                }
            }
        }

        assertThat(faults).isEmpty();
        assertThat(checked).isGreaterThan(20);
    }

    /** Apache RocketMQ 4.9.7 brings that Netty. */
    private static URLClassLoader withOldestNetty(List<Path> modules) throws IOException {
        String netty = Stream.of(Release.V4_9_7.classpath().split(":", -1))
                .filter(jar -> jar.endsWith(OLDEST_NETTY))
                .findFirst()
                .orElseThrow();
        List<URL> jars = new ArrayList<>(List.of(Path.of(netty).toUri().toURL()));
        for (Path module : modules) {
            jars.add(module.toUri().toURL());
        }
        return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** The constant pool also has the classes that only the verifier loads. */
    private static boolean isMissing(PoolEntry entry, ClassLoader loader) {
        return switch (entry) {
            case ClassEntry type
            when type.asInternalName().startsWith(NETTY) ->
                loader.getResource(type.asInternalName() + ".class") == null;
            case MemberRefEntry member
            when member.owner().asInternalName().matches("io/(netty|pharos)/.*") ->
                !has(member.owner(), member, loader);
            default -> false;
        };
    }

    private static boolean has(ClassEntry owner, MemberRefEntry member, ClassLoader loader) {
        ClassModel type;
        try (InputStream bytes = loader.getResourceAsStream(owner.asInternalName() + ".class")) {
            if (bytes == null) {
                return false;
            }
            type = ClassFile.of().parse(bytes.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String wanted = member.name().stringValue() + member.type();
        return Stream.concat(
                                type.methods().stream()
                                        .map(method -> method.methodName().stringValue() + method.methodType()),
                                type.fields().stream()
                                        .map(field -> field.fieldName().stringValue() + field.fieldType()))
                        .anyMatch(wanted::equals)
                || (!member.name().equalsString("<init>")
                        && Stream.concat(type.superclass().stream(), type.interfaces().stream())
                                .anyMatch(parent -> has(parent, member, loader)));
    }

    private static boolean mentions(ClassModel type, String text) {
        return entriesOf(type)
                .anyMatch(entry ->
                        entry instanceof Utf8Entry name && name.stringValue().contains(text));
    }

    private static Stream<PoolEntry> entriesOf(ClassModel type) {
        return StreamSupport.stream(type.constantPool().spliterator(), false);
    }

    private static List<ClassModel> classesIn(Path jar) throws IOException {
        List<ClassModel> classes = new ArrayList<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().endsWith(".class")) {
                    classes.add(ClassFile.of().parse(zip.getInputStream(entry).readAllBytes()));
                }
            }
        }
        return classes;
    }
}
