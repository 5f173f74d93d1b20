package io.pharos.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the pages from the jar, and their libraries from WebJars. */
public final class Assets {
    /** The first segments of the pages' paths. */
    static final List<String> SECTIONS =
            List.of("topics", "groups", "messages", "clients", "brokers", "users", "quotas", "storage");

    private static final String ROOT = "/io/pharos/console/web/";
    private static final Pattern FILE = Pattern.compile("(?:[a-z]+/)*[a-z0-9-]+\\.(js|css|svg)");
    private static final Pattern IMPORT_MAP = Pattern.compile("(?s)<script type=\"importmap\">(.*?)</script>");
    private static final Map<String, String> TYPES =
            Map.of("js", "text/javascript; charset=utf-8", "css", "text/css; charset=utf-8", "svg", "image/svg+xml");

    private final String index;

    private final Map<String, String> libraries = Map.of(
            "lib/preact.js", webJar("preact") + "dist/preact.module.js",
            "lib/preact-hooks.js", webJar("preact") + "hooks/dist/hooks.module.js",
            "lib/uplot.js", webJar("uplot") + "dist/uPlot.esm.js",
            "lib/uplot.css", webJar("uplot") + "dist/uPlot.min.css");

    /** The scripts learn the prefix from their own URL. */
    public Assets(PathPrefix prefix) {
        // Each start has its own asset URLs, so browsers can cache them.
        String version = Long.toHexString(ThreadLocalRandom.current().nextLong());
        index = new String(read(ROOT + "index.html").orElseThrow(), UTF_8)
                .replace("/assets/", prefix.path() + "/assets/" + version + "/")
                // Browsers normalize line ends before hashing.
                .replace("\r\n", "\n");
    }

    /** The Content-Security-Policy source that allows the page's import map. */
    public String importMapHash() {
        Matcher script = IMPORT_MAP.matcher(index);
        return "sha256-"
                + hash(script.results().findFirst().orElseThrow().group(1).getBytes(UTF_8));
    }

    public void register(RoutesConfig routes) {
        routes.get("/assets/{version}/<file>", this::file);
        routes.get("/", this::page);
        for (String section : SECTIONS) {
            routes.get("/" + section, this::page);
            routes.get("/" + section + "/<view>", this::page);
        }
    }

    private void page(Context context) {
        context.contentType("text/html; charset=utf-8").result(index.getBytes(UTF_8));
    }

    private void file(Context context) {
        String name = context.pathParam("file");
        Matcher parts = FILE.matcher(name);
        byte[] content = (parts.matches() ? read(libraries.getOrDefault(name, ROOT + name)) : Optional.<byte[]>empty())
                .orElseThrow(() -> new ApiException(404, null, "no such file"));
        context.header("Cache-Control", "private, max-age=86400, immutable")
                .contentType(TYPES.getOrDefault(parts.group(1), ""))
                .result(content);
    }

    private static String webJar(String name) {
        Properties pom = new Properties();
        try {
            pom.load(new ByteArrayInputStream(read("/META-INF/maven/org.webjars.npm/" + name + "/pom.properties")
                    .orElseThrow()));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return "/META-INF/resources/webjars/" + name + "/" + pom.getProperty("version") + "/";
    }

    private static Optional<byte[]> read(String resource) {
        try (InputStream in = Assets.class.getResourceAsStream(resource)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static String hash(byte[] content) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
