package io.pharos.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.dist.Installation.Command;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the archive's Dockerfile, and runs the quick start in it as a random user on a read-only root. */
@Tag(Tags.INTEGRATION)
class ImageTest {
    private static final String SUBJECT = "the container image";

    /** From the range in which OpenShift picks users. */
    private final int user = ThreadLocalRandom.current().nextInt(1_000_000_000, 1_001_000_000);

    @Test
    void quickStartWorksAndItsMessageOutlivesTheContainer(@TempDir Path directory) throws Exception {
        Prerequisites.requirePrograms(SUBJECT, "buildah", "unshare", "nsenter", "ip");
        try (Installation installation = new Installation(directory)) {
            Command probe = installation.spawn(List.of("unshare", "--mount", "--net", "--pid", "--fork", "true"));
            Prerequisites.require(probe.exitCode() == 0, SUBJECT, "namespaces need root: " + probe.output());
            Image image = new Image(installation, Files.createDirectory(directory.resolve("image")));
            assertThat(image.config("{{.User}}")).containsExactly("10001");

            Command first = image.run(user).awaitOutput("Ctrl-C stops.");
            assertThat(image.exec(first, user, "grep Uid /proc/1/status; mkdir /opt/x; true")
                            .succeed())
                    .contains(Integer.toString(user), "Read-only file system");
            image.exec(first, user, "pharos produce Hello 'first light' --timeout 1m")
                    .succeed();
            assertThat(image.exec(first, user, "grep netty_transport_native_epoll /proc/1/maps")
                            .exitCode())
                    .as("native libraries can be unpacked and loaded: %s", first.output())
                    .isZero();
            assertThat(image.exec(first, user, "grep lib/classes- /proc/1/maps").exitCode())
                    .as("the servers use the image's class archive")
                    .isZero();
            assertThat(image.stop(first)).as("%s", first.output()).isEqualTo(143);

            Command second = image.run(user).awaitOutput("Ctrl-C stops.");
            assertThat(image.exec(second, user, "pharos consume Hello --count 1 --timeout 1m")
                            .succeed())
                    .endsWith("first light\n");
            assertThat(image.stop(second)).as("%s", second.output()).isEqualTo(143);
        }
    }
}
