package io.pharos.interop.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Subnet;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stands in for the kubelet and for cluster DNS: runs the pods of rendered objects. No address is used twice. */
final class Kubelet implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(Kubelet.class);
    static final String DOMAIN = ".mq.svc.cluster.local";

    private final ClusterDns dns;
    private final Subnet subnet;
    private final Path directory;
    private final List<Pod> pods = new CopyOnWriteArrayList<>();
    private volatile List<Node> objects = List.of();
    private int nextHost;

    Kubelet(Subnet subnet, Path directory) throws IOException {
        dns = new ClusterDns(subnet.ownAddress());
        this.subnet = subnet;
        this.directory = directory;
    }

    /** Lays out the launcher and the classes under test as the archive's Dockerfile does. */
    void buildImage() throws IOException {
        Path image = directory.resolve("image");
        Path lib = Files.createDirectories(image.resolve("lib"));
        Programs.run("install", "-D", "../../pharos", image + "/bin/pharos").succeed();
        List<String> entries = new ArrayList<>();
        for (String entry : Lab.ownClasspath().split(File.pathSeparator, -1)) {
            if (Files.exists(Path.of(entry))) {
                String copy = "lib/" + entries.size() + "-" + Path.of(entry).getFileName();
                Programs.run("cp", "-rL", entry, image + "/" + copy).succeed();
                entries.add(copy);
            }
        }
        Files.createDirectory(lib.resolve("pharos-app.jar"));
        Files.writeString(lib.resolve("classpath"), String.join(":", entries));
        Programs.run("chmod", "-R", "a+rX", image.toString()).succeed();
    }

    /** The directory that holds a Secret's keys. */
    Path secret(String name) throws IOException {
        return Files.createDirectories(directory.resolve("secrets").resolve(name));
    }

    /** Makes these the release's objects. Services change at once. */
    void store(List<Node> release) {
        objects = release;
        publishNames();
    }

    List<Pod> pods(Map<String, String> selector) {
        return pods.stream().filter(pod -> pod.matches(selector)).toList();
    }

    Pod pod(String name) {
        return pods.stream().filter(pod -> pod.name.equals(name)).findFirst().orElseThrow();
    }

    synchronized Pod create(String name, Node template) throws IOException {
        int host = nextHost++;
        Pod pod = new Pod(name, template, host, subnet.address(host), directory.resolve(host + "-" + name));
        Map<String, Path> mounts = new LinkedHashMap<>();
        mounts.put("/opt/pharos/current", directory.resolve("image"));
        for (Node mount : pod.container().list("volumeMounts")) {
            mounts.put(mount.text("mountPath"), volume(pod, mount.text("name")));
        }
        pod.create(subnet.prefix(host), subnet.ownAddress(), mounts);
        pods.add(pod);
        publishNames();
        LOG.info("pod created name=[{}] address=[{}]", name, pod.address);
        return pod;
    }

    private Path volume(Pod pod, String name) throws IOException {
        Node volume = pod.template.list("spec.volumes").stream()
                .filter(one -> one.text("name").equals(name))
                .findFirst()
                .orElse(new Node(null));
        Path path = Files.createDirectories(
                volume.exists() ? pod.directory.resolve(name) : directory.resolve("claims/" + name + "-" + pod.name));
        Node source = volume.at(volume.at("secret").exists() ? "secret" : "configMap");
        if (!source.exists()) {
            Programs.run("chown", pod.user(), path.toString()).succeed();
            return path;
        }
        if (source.text("optional").equals("true") && objects.isEmpty()) {
            return path;
        }
        if (volume.at("secret").exists()) {
            Programs.run("cp", "-r", secret(source.text("secretName")) + "/.", path.toString())
                    .succeed();
        } else {
            for (var file : Helm.find(objects, "ConfigMap", source.text("name"))
                    .map("data")
                    .entrySet()) {
                Files.writeString(path.resolve(file.getKey()), file.getValue());
            }
        }
        String mode = source.at("defaultMode").exists()
                ? Integer.toOctalString(Integer.parseInt(source.text("defaultMode")))
                : "644";
        String group = pod.template.text("spec.securityContext.fsGroup");
        Programs.run("sh", "-c", "chmod $1 \"$0\"/* && chgrp $2 \"$0\"/*", path.toString(), mode, group)
                .succeed();
        return path;
    }

    private synchronized void publishNames() {
        Map<String, List<String>> records = new HashMap<>();
        records.put("kubernetes.default.svc.cluster.local", List.of(subnet.ownAddress()));
        for (Node service : Helm.all(objects, "Service")) {
            String name = service.text("metadata.name") + DOMAIN;
            if (service.text("spec.publishNotReadyAddresses").equals("true")) {
                List<Pod> selected = pods(service.map("spec.selector"));
                records.put(name, selected.stream().map(pod -> pod.address).toList());
                selected.forEach(pod -> records.put(pod.name + "." + name, List.of(pod.address)));
            }
        }
        dns.publish(records);
    }

    /** Creates a StatefulSet's missing pods at once, and replaces outdated ones from the highest ordinal down. */
    void rollOut(Node set) throws IOException, InterruptedException {
        Node template = set.at("spec.template");
        List<String> names = new ArrayList<>();
        for (int ordinal = Integer.parseInt(set.text("spec.replicas")) - 1; ordinal >= 0; ordinal--) {
            String name = set.text("metadata.name") + "-" + ordinal;
            names.add(name);
            if (pods.stream().noneMatch(pod -> pod.name.equals(name))) {
                create(name, template).start();
            }
        }
        for (String name : names) {
            if (!pod(name).template.equals(template)) {
                delete(pod(name));
                create(name, template).start();
            }
            awaitReady(pod(name));
        }
    }

    void awaitReady(Pod pod) throws IOException {
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            if (pod.container().at(probe).exists()) {
                until(pod.name + " " + probe, () -> !pod.process().isAlive() || pod.passes(probe));
            }
        }
        assertThat(pod.process().isAlive()).as("%s", pod.log("output.log")).isTrue();
        until(pod.name + " initial delay", pod::isPastInitialDelay);
        LOG.info("pod ready name=[{}]", pod.name);
    }

    /** Runs the stop hook and sends SIGTERM. Neither may fail or take too long. */
    void delete(Pod pod) throws IOException, InterruptedException {
        pod.terminating = true;
        List<String> hook = pod.container().texts("lifecycle.preStop.exec.command");
        if (!hook.isEmpty() && pod.process().isAlive()) {
            assertThat(exitCode(pod.spawn(hook, "stop.log")))
                    .as("%s", pod.log("stop.log"))
                    .isZero();
        }
        LOG.info("pod stopping name=[{}]", pod.name);
        boolean running = pod.process().isAlive();
        pod.process().destroy();
        int code = exitCode(pod.process());
        if (running) {
            assertThat(code).as(pod.name).isIn(143, 4);
        }
        subnet.isolate(pod.host);
        pods.remove(pod);
        publishNames();
    }

    /** Runs a hook of a release to its end, and returns its output. */
    Programs.Result runJob(List<Node> release, String name) throws IOException, InterruptedException {
        Pod pod = create(name, Helm.find(release, "Job", name).at("spec.template"));
        pod.start();
        int code = exitCode(pod.process());
        pods.remove(pod);
        return new Programs.Result(code, pod.log("output.log"));
    }

    static int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("ended")
                .isTrue();
        return process.exitValue();
    }

    static void until(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .until(condition);
    }

    @Override
    public void close() {
        pods.forEach(Pod::kill);
        dns.close();
        subnet.close();
    }
}
