package io.pharos.interop.peer;

import io.pharos.testkit.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The Spring Boot applications in {@code projects/shop}, built outside the checkout. Each signs as the user of its name. */
public final class Shop {
    public static final String BOOT_3 = "3.5.16";
    public static final String BOOT_4 = "4.2.1";
    public static final String SECRET = "a-long-enough-secret";

    private static final String STARTER = "org.springframework.boot:spring-boot-starter-";
    private static final Map<String, List<String>> DEPENDENCIES = Map.of(
            "Worker", List.of(),
            "WebService", List.of(STARTER + "web", STARTER + "actuator"),
            "Checkout", List.of(STARTER + "web", STARTER + "jdbc", "com.h2database:h2"));

    private final Path directory;

    /** One run of Maven builds each application on each Boot release. They trust the certificate. */
    public Shop(Path directory, TestCertificate certificate, List<String> releases, List<String> applications)
            throws Exception {
        this.directory = directory;
        try (OutsideProject project = new OutsideProject(Path.of("src/test/resources/projects/shop"), directory)) {
            Files.copy(certificate.certificate(), directory.resolve("src/resources/ca.pem"));
            String template = Files.readString(directory.resolve("pom.xml"));
            StringBuilder modules = new StringBuilder();
            for (String release : releases) {
                for (String application : applications) {
                    Path module = Files.createDirectory(directory.resolve(application + release));
                    Files.writeString(
                            module.resolve("pom.xml"),
                            template.replace("RELEASE", release)
                                    .replace("APPLICATION", application)
                                    .replace("<!-- STARTERS -->", dependenciesOf(application)));
                    modules.append("<module>").append(module.getFileName()).append("</module>");
                }
            }
            Files.writeString(directory.resolve("pom.xml"), """
                    <project><modelVersion>4.0.0</modelVersion><groupId>com.example</groupId><artifactId>shop</artifactId>
                    <version>1</version><packaging>pom</packaging><modules>%s</modules></project>""".formatted(modules));
            project.build("package");
        }
    }

    private static String dependenciesOf(String application) {
        return DEPENDENCIES.get(application).stream()
                .map(artifact -> artifact.replaceFirst(
                        "(.*):(.*)", "<dependency><groupId>$1</groupId><artifactId>$2</artifactId></dependency>"))
                .collect(Collectors.joining());
    }

    public ChildJvm start(Lab lab, String nameServers, String application, String release, String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of(
                "--pharos.name-server=" + nameServers,
                "--pharos.access-key=" + application,
                "--pharos.secret-key=" + SECRET));
        return lab.springBoot(directory.resolve(application + release + "/target/application.jar"), arguments);
    }
}
