package io.pharos.base;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Another process on the class path of the tests. */
final class OtherJvm {
    private OtherJvm() {}

    /** Builds the command that runs a main class. The caller starts it. */
    static ProcessBuilder of(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }
}
