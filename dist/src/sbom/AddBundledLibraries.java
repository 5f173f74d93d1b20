import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Adds the libraries that a jar bundles to its component in a CycloneDX SBOM. Maven does not know them, but a vulnerability
 * scanner must. The arguments are the SBOM and the directory of the jars.
 */
public final class AddBundledLibraries {
    private static final Pattern LISTED = Pattern.compile("([\\w.-]+:[\\w.-]+):(?:jar|bundle):(\\S+)");

    private AddBundledLibraries() {}

    public static void main(String[] arguments) throws IOException {
        ObjectMapper json = new ObjectMapper();
        File file = new File(arguments[0]);
        JsonNode sbom = json.readTree(file);
        for (JsonNode component : sbom.get("components")) {
            String name = component.get("name").asText();
            File jar = new File(arguments[1], name + "-" + component.get("version").asText() + ".jar");
            if (jar.exists()) {
                bundledIn(jar, name).forEach((library, version) -> add((ObjectNode) component, library, version));
            }
        }
        json.writerWithDefaultPrettyPrinter().writeValue(file, sbom);
    }

    private static void add(ObjectNode component, String library, String version) {
        String[] coordinates = library.split(":", -1);
        component
                .withArray("components")
                .addObject()
                .put("type", "library")
                .put("bom-ref", component.get("name").asText() + "/" + library)
                .put("group", coordinates[0])
                .put("name", coordinates[1])
                .put("version", version)
                .put("purl", "pkg:maven/" + coordinates[0] + "/" + coordinates[1] + "@" + version);
    }

    /** Versions by {@code group:artifact}. */
    private static Map<String, String> bundledIn(File jar, String ownName) throws IOException {
        Map<String, String> libraries = new TreeMap<>();
        try (ZipFile zip = new ZipFile(jar)) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().matches("META-INF/maven/.*/pom\\.properties")) {
                    Properties pom = new Properties();
                    pom.load(zip.getInputStream(entry));
                    if (!ownName.equals(pom.getProperty("artifactId"))) {
                        libraries.put(pom.getProperty("groupId") + ":" + pom.getProperty("artifactId"), pom.getProperty("version"));
                    }
                }
            }
            // A library that is not built with Maven, such as gRPC, appears only in the list that Apache's projects add.
            ZipEntry list = zip.getEntry("META-INF/DEPENDENCIES");
            if (!libraries.isEmpty() && list != null) {
                LISTED.matcher(new String(zip.getInputStream(list).readAllBytes(), UTF_8))
                        .results()
                        .forEach(found -> libraries.putIfAbsent(found.group(1), found.group(2)));
            }
        }
        return libraries;
    }
}
