package io.pharos.interop.deploy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs Helm on the chart. It uses only the given directory, and so never the user's own Kubernetes cluster. */
record Helm(Path home) {
    static final String CHART = "../../dist/helm/pharos";
    static final String IMAGE = "--set=image.repository=pharos,image.tag=1";
    static final String SECURED = "--set=auth.secret=auth,tls.secret=tls,console.usersSecret=console";

    Path kubeconfig() {
        return home.resolve("kubeconfig");
    }

    Programs.Result run(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Stream.of("helm"), Stream.of(arguments)).toList());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put("KUBECONFIG", kubeconfig().toString());
        return Programs.run(builder);
    }

    /** Runs a command on the release {@code pharos} in the namespace {@code mq}. */
    Programs.Result release(String command, String... options) {
        List<String> arguments = new ArrayList<>(List.of(command, "pharos", CHART, "--namespace=mq", IMAGE));
        arguments.addAll(List.of(options));
        return run(arguments.toArray(String[]::new));
    }

    List<Node> render(String... options) {
        return Node.parse(release("template", options).succeed());
    }

    static List<Node> all(List<Node> objects, String kind) {
        return objects.stream().filter(one -> one.text("kind").equals(kind)).toList();
    }

    static Node find(List<Node> objects, String kind, String name) {
        return all(objects, kind).stream()
                .filter(one -> one.text("metadata.name").equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }
}
