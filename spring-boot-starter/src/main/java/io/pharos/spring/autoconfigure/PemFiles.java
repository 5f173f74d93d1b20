package io.pharos.spring.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.Assert;

/** Resolves the TLS properties to the files that the client reads. */
final class PemFiles {
    private final ResourceLoader resources;

    PemFiles(ResourceLoader resources) {
        this.resources = resources;
    }

    /** The value is a path, or a location that starts with {@code classpath:} or {@code file:}. */
    Path resolve(String property, String value) {
        Assert.state(!value.contains("-----BEGIN"), property + " holds the text of a PEM file; name the file instead");
        String unreadable = property + " is [" + value + "], which cannot be read; name a PEM file";
        try {
            boolean isLocation = value.startsWith(ResourceLoader.CLASSPATH_URL_PREFIX) || value.startsWith("file:");
            Path path = isLocation ? fileOf(resources.getResource(value)) : Path.of(value);
            Assert.state(Files.isReadable(path), unreadable);
            return path;
        } catch (IOException failure) {
            throw new IllegalStateException(unreadable, failure);
        }
    }

    /** A resource in a jar is copied to a temporary file that only its owner may read. */
    private static Path fileOf(Resource resource) throws IOException {
        if (resource.isFile()) {
            return resource.getFile().toPath();
        }
        try (InputStream in = resource.getInputStream()) {
            Path copy = Files.createTempFile("pharos-", ".pem");
            copy.toFile().deleteOnExit();
            try (OutputStream out = Files.newOutputStream(copy)) {
                in.transferTo(out);
            }
            return copy;
        }
    }
}
