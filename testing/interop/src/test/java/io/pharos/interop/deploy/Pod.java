package io.pharos.interop.deploy;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A pod template's container as a process, with its own network namespace, user and read-only root directory. */
final class Pod {
    /** Arguments: the root directory, the user, pairs of source and mount point, two dashes, and the command. */
    private static final String ENTER = """
            set -e
            root=$1 user=$2
            shift 2
            mount --bind "$root" "$root"
            while [ "$1" != -- ]; do
              mkdir -p "$root$2"
              mount --rbind "$1" "$root$2"
              shift 2
            done
            shift
            mount -o remount,bind,ro "$root"
            exec chroot --userspec="$user" --groups="${user#*:}" "$root" "$@"
            """;

    final String name;
    final Node template;
    final int host;
    final String address;
    final Path directory;

    private final List<String> enter = new ArrayList<>();
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final List<Process> processes = new ArrayList<>();
    private @Nullable Process main;
    private volatile long startedNanos;

    volatile boolean terminating;

    Pod(String name, Node template, int host, String address, Path directory) {
        this.name = name;
        this.template = template;
        this.host = host;
        this.address = address;
        this.directory = directory;
    }

    Node container() {
        return template.at("spec.containers.0");
    }

    String user() {
        return template.text("spec.securityContext.runAsUser") + ":" + template.text("spec.securityContext.runAsGroup");
    }

    boolean matches(Map<String, String> selector) {
        return template.map("metadata.labels").entrySet().containsAll(selector.entrySet());
    }

    /** Prepares the root directory and the environment. The mounts map a path in the pod to a directory outside. */
    void create(List<String> networkPrefix, String dnsServer, Map<String, Path> mounts) throws IOException {
        Path root = directory.resolve("root");
        Path etc = Files.createDirectories(root.resolve("etc"));
        Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files dns\n");
        Files.writeString(etc.resolve("host.conf"), "multi on\n");
        Files.writeString(
                etc.resolve("resolv.conf"),
                "search mq.svc.cluster.local svc.cluster.local cluster.local\nnameserver " + dnsServer
                        + "\noptions ndots:5\n");
        // The kubelet gives a StatefulSet's pod its full name, whether DNS has it or not.
        String fullName = name.matches(".+-\\d+") ? name + "." + name.replaceFirst("-\\d+$", "") + Kubelet.DOMAIN : "";
        Files.writeString(etc.resolve("hosts"), "127.0.0.1 localhost\n" + address + " " + fullName + " " + name + "\n");
        enter.addAll(networkPrefix);
        enter.addAll(List.of("unshare", "--mount", "bash", "-c", ENTER, "enter", root.toString(), user()));
        String java = System.getProperty("java.home");
        String javaConfig = "/etc/java-" + Runtime.version().feature() + "-openjdk";
        for (String system : List.of("/usr", "/bin", "/lib", "/lib64", "/proc", "/dev", "/sys", java, javaConfig)) {
            if (Files.exists(Path.of(system))) {
                enter.addAll(List.of(system, system));
            }
        }
        mounts.forEach((inside, outside) -> enter.addAll(List.of(outside.toString(), inside)));
        enter.add("--");
        environment.put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        environment.put("JAVA_HOME", java);
        // Verification only slows down the many short-lived processes.
        environment.put("JAVA_OPT", "-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote");
        container().list("env").forEach(variable -> environment.put(variable.text("name"), value(variable)));
    }

    private String value(Node variable) {
        if (variable.at("valueFrom.resourceFieldRef").exists()) {
            return container().text("resources.limits.memory").replace("Mi", "");
        }
        return switch (variable.text("valueFrom.fieldRef.fieldPath")) {
            case "metadata.name" -> name;
            case "status.podIP" -> address;
            default ->
                Pattern.compile("\\$\\((\\w+)\\)")
                        .matcher(variable.text("value"))
                        .replaceAll(reference -> requireNonNull(environment.get(reference.group(1))));
        };
    }

    void start() throws IOException {
        startedNanos = System.nanoTime();
        main = spawn(container().texts("command"), "output.log");
    }

    boolean isPastInitialDelay() {
        Node delay = container().at("readinessProbe.initialDelaySeconds");
        return !delay.exists()
                || Duration.ofNanos(System.nanoTime() - startedNanos).toSeconds()
                        >= Long.parseLong(container().text("readinessProbe.initialDelaySeconds"));
    }

    Process process() {
        return requireNonNull(main);
    }

    String log(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }

    Process spawn(List<String> command, String log) throws IOException {
        Process process = Programs.start(inside(command), directory.resolve(log));
        processes.add(process);
        return process;
    }

    /** As {@code kubectl exec} does. */
    Programs.Result exec(String... command) {
        return Programs.run(inside(List.of(command)));
    }

    private ProcessBuilder inside(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(enter));
        builder.command().addAll(command);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    int port(String portName) {
        return container().list("ports").stream()
                .filter(port -> port.text("name").equals(portName))
                .mapToInt(port -> Integer.parseInt(port.text("containerPort")))
                .findFirst()
                .orElseThrow();
    }

    boolean passes(String probe) {
        List<String> command = container().texts(probe + ".exec.command");
        if (!command.isEmpty()) {
            return exec(command.toArray(String[]::new)).code() == 0;
        }
        Node get = container().at(probe + ".httpGet");
        try {
            URI uri = URI.create("http://" + address + ":" + port(get.text("port")) + get.text("path"));
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(5_000);
            connection.setReadTimeout(5_000);
            try {
                return connection.getResponseCode() < 400;
            } finally {
                connection.disconnect();
            }
        } catch (IOException unreachable) {
            return false;
        }
    }

    void kill() {
        processes.forEach(Programs::kill);
    }
}
