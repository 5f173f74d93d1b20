package io.pharos.interop.peer;

import io.pharos.suite.internal.Soak;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An Apache RocketMQ release whose class path the build has written to a file. */
public enum Release {
    /** The release that Pharos replaces. */
    V5_5_0("5.5.0"),
    /** The last 4.x release. */
    V4_9_7("4.9.7"),
    /** The latest release. It differs little from 5.5.0, so only some tests run it. */
    V5_5_1("5.5.1");

    /**
     * The packages that Apache RocketMQ's start scripts open. TLS is disabled, because its servers would
     * generate two key pairs at startup, which takes longer than the rest of the startup.
     */
    static final List<String> OPTIONS = List.of(
            "-Dtls.server.mode=disabled",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/java.util=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

    private final String number;

    Release(String number) {
        this.number = number;
    }

    /** One release of each major version. */
    public static List<Release> majors() {
        return List.of(V5_5_0, V4_9_7);
    }

    /** The releases for a case that only repeats itself with the others: all in a soak run, otherwise 5.5.0. */
    public static List<Release> ofThisRun() {
        return Soak.isRunning() ? List.of(values()) : List.of(V5_5_0);
    }

    /** JVM options for its servers, clients and tools. */
    List<String> options() {
        List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(ClassDataArchive.optionsOf(this));
        return options;
    }

    /** Its jars, as a class path. */
    public String classpath() {
        Path file = Path.of("peers", "rocketmq-" + number, "target", "classpath.txt");
        try {
            return Files.readString(file).trim();
        } catch (IOException e) {
            throw new UncheckedIOException("the build has not written " + file.toAbsolutePath(), e);
        }
    }

    /** The class path of an agent: the release, followed by this module's agents. */
    String agentClasspath() {
        return classpath() + ":" + Path.of("target", "test-classes").toAbsolutePath();
    }
}
