package io.pharos.app;

import io.pharos.protocol.frame.Quoted;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that name server and broker share, including those of Apache RocketMQ's scripts. */
final class ServerOptions {
    @Option(
            names = {"-c", "--configFile"},
            paramLabel = "FILE",
            description = "Properties file; Apache RocketMQ's keys are accepted.")
    private @Nullable Path configFile;

    @Option(
            names = {"-p", "--printConfigItem", "-m", "--printImportantConfig"},
            description = "Prints all settings and exits.")
    private boolean print;

    @Option(
            names = "--listen",
            paramLabel = "[ADDRESS:]PORT",
            description = "Listen address; by default all interfaces, on Apache RocketMQ's port.")
    private @Nullable String listen;

    @Option(
            names = "--data",
            paramLabel = "FOLDER",
            description = "Data directory; by default ~/store for a broker, ~/namesrv/pharos-PORT for a name server.")
    private @Nullable Path data;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Any setting; wins over the file. May be repeated.")
    private Map<String, String> settings = new HashMap<>();

    @Option(names = "--enable-proxy", hidden = true)
    private boolean enableProxy;

    /** Common in compose files, although Apache RocketMQ ignores them. */
    @Parameters(hidden = true, paramLabel = "KEY=VALUE")
    private List<String> trailing = new ArrayList<>();

    /** One warning per argument that has no effect. Values are left out, because they may be secrets. */
    List<String> warnings(CommandLine line) {
        List<String> warnings = new ArrayList<>();
        for (String argument : trailing) {
            int equals = argument.indexOf('=');
            if (equals < 1) {
                throw new CommandLine.UnmatchedArgumentException(line, List.of(argument));
            }
            String key = Quoted.bounded(argument.substring(0, equals));
            warnings.add("argument " + key + " is ignored, as by Apache RocketMQ; to apply it, write --set " + key
                    + "=VALUE");
        }
        return warnings;
    }

    @Nullable
    Path configFile() {
        return configFile;
    }

    /** Only a broker acts on it. */
    boolean enableProxy() {
        return enableProxy;
    }

    boolean print() {
        return print;
    }

    /**
     * All settings that were given as options.
     *
     * @param dataKey the key of the server's data directory
     */
    Map<String, String> settings(String dataKey, CommandLine line) {
        Map<String, String> flags = new HashMap<>(settings);
        if (data != null) {
            flags.put(dataKey, data.toString());
        }
        if (listen != null) {
            flags.putAll(ListenFlag.parse(listen, line));
        }
        return flags;
    }
}
