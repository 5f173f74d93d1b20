package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.OutsideProject;
import io.pharos.interop.peer.Shop;
import io.pharos.interop.peer.Standalone;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds, tests and runs the first application of the Spring Boot page, from the page's own text. */
@Tag(Tags.INTEGRATION)
class SpringGuideTest {
    private static final Pattern FILE = Pattern.compile("(?ms)^`([\\w./]+)`\n\n```\\w+\n(.*?)^```");

    /** The oldest release that the page names, and the newest one, which its POM has. */
    @ParameterizedTest
    @ValueSource(strings = {"3.5.0", Shop.BOOT_4})
    void firstApplicationPassesItsTestAndShipsAfterARetry(String boot, @TempDir Path directory) throws Exception {
        String page = Files.readString(Path.of("../../docs/applications/spring-boot.md"));
        List<MatchResult> files = FILE.matcher(page).results().toList();
        assertThat(files).hasSize(5);
        assertThat(page).contains("\nmvn package\n", "\njava -jar target/shop-1.jar\n");
        for (MatchResult file : files) {
            Path path = directory.resolve("typed").resolve(file.group(1));
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.group(2));
        }

        try (OutsideProject project = new OutsideProject(directory.resolve("typed"), directory.resolve("shop"));
                Lab lab = new Lab("SpringGuideTest-" + boot)) {
            assertThat(project.edit(Shop.BOOT_4, boot).build("package"))
                    .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");

            Standalone servers = lab.standalone().awaitGreeting();
            ChildJvm shop = lab.springBoot(
                    project.directory.resolve("target/shop-1.jar"),
                    List.of("--pharos.name-server=" + servers.nameServer()));
            await().failFast("it has ended; see " + shop.directory(), () -> !shop.isAlive())
                    .until(() -> shop.logged("shipped lamp at retry 1") > 0);
            assertThat(shop.logged("the warehouse is closed")).isPositive();
            await().until(() -> shop.logged("archived Invoice\\[item=lamp, currency=EUR]") > 0);
        }
    }
}
