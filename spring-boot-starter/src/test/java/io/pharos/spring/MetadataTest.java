package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MetadataTest {
    @Test
    void everyPropertyHasADescriptionAndIsInTheManualWithItsDefault() throws IOException {
        JsonNode properties = new ObjectMapper()
                .readTree(new File("target/classes/META-INF/spring-configuration-metadata.json"))
                .get("properties");
        String manual = Files.readString(Path.of("../docs/reference/spring-boot.md"));

        assertThat(properties).hasSizeGreaterThan(25).allSatisfy(property -> {
            String name = property.get("name").asText();
            String value = property.path("defaultValue").asText();
            assertThat(property.path("description").asText()).as(name).isNotBlank();
            assertThat(manual).contains("| `" + name + "` | " + (value.isEmpty() ? "" : "`" + value + "`"));
        });
    }
}
