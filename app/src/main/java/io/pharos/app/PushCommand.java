package io.pharos.app;

import io.pharos.app.cli.ClientCommand;
import io.pharos.app.push.TargetsFile;
import io.pharos.app.push.TargetsWatcher;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.Arguments;
import io.pharos.protocol.auth.Credential;
import io.pharos.push.Pusher;
import io.pharos.push.SigningSecret;
import io.pharos.push.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos push}. */
@Command(name = "push", description = "Posts the messages of consumer groups to webhooks.")
final class PushCommand extends ClientCommand {
    private static final String SECRET_VARIABLE = "PHAROS_WEBHOOK_SECRET";
    private static final String METRICS = "--metrics";

    private final IntConsumer exit;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "The topic to push, without a file.")
    private @Nullable String topic;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "URL",
            description = "Where to post its messages. " + SECRET_VARIABLE + " signs them.")
    private @Nullable String url;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The targets, in YAML. Changes apply within seconds.")
    private @Nullable Path file;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "The consumer group of TOPIC. Default: push-TOPIC.")
    private @Nullable String group;

    @Option(
            names = METRICS,
            paramLabel = "[ADDRESS:]PORT",
            description = "Serves /metrics, /healthz and /readyz. The default address is 127.0.0.1.")
    private @Nullable String metrics;

    @Option(names = "--check", description = "Checks the file, prints its targets and exits.")
    private boolean check;

    PushCommand(IntConsumer exit) {
        this.exit = exit;
    }

    @Override
    protected int run() throws IOException, InterruptedException {
        List<Target> targets = targets();
        if (check) {
            targets.forEach(this::print);
            return DONE;
        }
        Optional<String> wrongAddress = wrongNameServers();
        if (wrongAddress.isPresent()) {
            return fail(wrongAddress.get());
        }
        AtomicReference<@Nullable Pusher> running = new AtomicReference<>();
        new ServerRun(commandLine().getOut(), commandLine().getErr(), exit).stopOnSignal(() -> {
            Optional.ofNullable(running.get()).ifPresent(Pusher::close);
            return 0;
        });
        // A pipe can be read only once.
        TargetsWatcher watcher =
                new TargetsWatcher(file != null && Files.isRegularFile(file) ? this::targets : () -> targets, targets);
        while (true) {
            Credential credential = connection().credential();
            try (PharosClient client = client("pharos-push");
                    Pusher pusher = new Pusher(client, Clock.system())) {
                running.set(pusher);
                if (metrics != null) {
                    pusher.serveMetrics(ConsoleAddress.parse(METRICS, metrics, commandLine()), METRICS);
                }
                pusher.run(watcher.targets());
                // A client keeps its credential, so a rotated one needs a new client.
                while (credential == null
                        || credential.matches(
                                Objects.requireNonNull(connection().credential()))) {
                    TimeUnit.SECONDS.sleep(1);
                    if (watcher.poll()) {
                        pusher.run(watcher.targets());
                    }
                    pusher.setFileValid(watcher.isValid());
                }
            }
        }
    }

    private List<Target> targets() {
        if (file != null && topic == null && group == null) {
            return TargetsFile.read(file);
        }
        if (file != null || topic == null || url == null) {
            throw usage("give either TOPIC and URL, or -c FILE with the groups, topics and URLs");
        }
        String secret = environment().variables().get(SECRET_VARIABLE);
        try {
            String checkedTopic = Arguments.topic(topic);
            String checkedGroup = Arguments.group(Objects.requireNonNullElse(group, "push-" + topic));
            Target target = new Target(
                    new Target.Source(checkedGroup, List.of(checkedTopic), "*", false),
                    Target.parseUrl(url),
                    secret == null ? List.of() : List.of(SigningSecret.parse(secret.strip())),
                    Map.of(),
                    Target.DEFAULT_CONTENT_TYPE,
                    List.of(),
                    Target.Limits.DEFAULT);
            if (secret == null) {
                output().notice("requests are not signed; set " + SECRET_VARIABLE + " to sign them");
            }
            return List.of(target);
        } catch (IllegalArgumentException | InvalidArgumentException invalid) {
            throw usage(String.valueOf(invalid.getMessage()));
        }
    }

    private void print(Target target) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("group", target.group());
        fields.put("topics", target.source().topics());
        fields.put("tags", target.source().tags());
        fields.put("endpoint", target.origin());
        fields.put("secrets", target.secrets().size());
        fields.put("concurrency", target.limits().concurrency());
        fields.put("rate", target.limits().rate());
        fields.put("timeoutMillis", target.limits().timeout().toMillis());
        if (output().isJson()) {
            output().json(fields);
        } else {
            output().line(fields.entrySet().stream().map(Object::toString).collect(Collectors.joining(" ")));
        }
    }
}
