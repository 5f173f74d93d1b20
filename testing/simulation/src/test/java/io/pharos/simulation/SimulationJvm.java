package io.pharos.simulation;

import io.pharos.simulation.internal.agent.Agent;
import io.pharos.simulation.internal.network.SimulatedProvider;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.objectweb.asm.ClassReader;

/** Starts a JVM in which all time, threads and sockets are simulated. */
final class SimulationJvm {
    private static final List<String> FORWARDED =
            List.of("soak", "seed", "minutes", "scenario", "shrink", "subject", "twice");

    private SimulationJvm() {}

    /** The directory is for the JVM's files, and for those of the simulated machines. The options override the forwarded properties. */
    static ProcessBuilder prepare(Path directory, Class<?> main, List<String> options)
            throws IOException, URISyntaxException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms512m",
                "-Xmx3g",
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                // With one identity hash for all objects, hash tables have the same order in each run.
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:hashCode=2",
                "-Xbootclasspath/a:" + locationOf(Agent.class) + File.pathSeparator + locationOf(ClassReader.class),
                "-javaagent:" + writeAgentJar(directory),
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.io.tmpdir=" + directory,
                "-Duser.home=" + directory,
                // Killed threads never end, and the JDK would keep them for its thread dumps.
                "-Djdk.trackAllThreads=false",
                // No name is looked up outside.
                "-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n"),
                "-Djava.nio.channels.spi.SelectorProvider=" + SimulatedProvider.class.getName(),
                "-Drocketmq.log.level=OFF"));
        for (String netty : List.of("io.netty", "org.apache.ratis.thirdparty.io.netty")) {
            command.add("-D" + netty + ".transport.noNative=true");
            // A killed process returns no buffer to a pool.
            command.add("-D" + netty + ".allocator.type=unpooled");
            command.add("-D" + netty + ".noUnsafe=true");
            command.add("-D" + netty + ".leakDetection.level=disabled");
        }
        if (!Boolean.getBoolean("soak")) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        FORWARDED.stream()
                .filter(name -> System.getProperty(name) != null)
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    private static Path locationOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** The jar has only a manifest, because the agent's classes are on the boot class path. */
    private static Path writeAgentJar(Path directory) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
        Path jar = directory.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }
}
