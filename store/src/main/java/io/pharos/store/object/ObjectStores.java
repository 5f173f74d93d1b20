package io.pharos.store.object;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Opens object stores by URL. Only an {@code s3} URL needs the module {@code pharos-s3}. Errors never repeat a rejected URL, which may hold a password. */
public final class ObjectStores {
    private static final String FILE = "file://";
    private static final Pattern S3 = Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/(.*?))?/?");

    private ObjectStores() {}

    /**
     * Opens {@code file:///DIRECTORY}, which is created if it is missing, or {@code s3://BUCKET/PREFIX}, without a request.
     *
     * @throws IllegalArgumentException as {@link #check}
     * @throws IOException also for a bucket, if {@code pharos-s3} is not on the class path
     */
    public static ObjectStore open(String url, S3Settings settings) throws IOException {
        check(url, settings);
        Matcher s3 = S3.matcher(url);
        return s3.matches()
                ? s3Backend().open(s3.group(1), prefix(s3), settings)
                : DirectoryObjectStore.open(directory(url));
    }

    /** As {@link #open}, for readers of an existing store: a missing directory is not created, and fails each call. */
    public static ObjectStore openExisting(String url, S3Settings settings) throws IOException {
        check(url, settings);
        return isS3(url) ? open(url, settings) : new DirectoryObjectStore(directory(url));
    }

    public static boolean isS3(String url) {
        return url.startsWith("s3://");
    }

    /**
     * Checks a URL's syntax.
     *
     * @throws IllegalArgumentException with the expected form
     */
    public static void checkUrl(String url) {
        if (isS3(url)) {
            Matcher s3 = S3.matcher(url);
            if (!s3.matches()) {
                throw new IllegalArgumentException(
                        "the bucket name is invalid; write s3://BUCKET/PREFIX with a bucket of 3"
                                + " to 63 lowercase letters, digits, dots and hyphens, and set the host with tieredS3Endpoint");
            }
            if (!prefix(s3).isEmpty() && !ObjectKeys.isValid(prefix(s3))) {
                throw new IllegalArgumentException("the prefix is invalid; its parts may have letters, digits, dots,"
                        + " underscores and hyphens, and must not start with a dot");
            }
        } else if (!url.startsWith(FILE + "/") || directory(url).getNameCount() == 0) {
            throw new IllegalArgumentException(
                    "the URL is not supported; write file:///DIRECTORY with an absolute path, or s3://BUCKET/PREFIX");
        }
    }

    /**
     * Checks a URL and, for a bucket, that the settings are complete.
     *
     * @throws IllegalArgumentException with the setting to change
     */
    public static void check(String url, S3Settings settings) {
        checkUrl(url);
        if (!isS3(url)) {
            return;
        }
        if (!settings.endpoint().isEmpty() && !isEndpoint(settings.endpoint())) {
            throw new IllegalArgumentException(
                    "tieredS3Endpoint is invalid; write https://HOST or http://HOST:PORT, without credentials");
        }
        if (!settings.region().matches("[A-Za-z0-9_-]*")) {
            throw new IllegalArgumentException("tieredS3Region is invalid; write a name such as eu-west-1");
        }
        if (settings.endpoint().isEmpty() && settings.region().isEmpty() && !settings.sdkDefaults()) {
            throw new IllegalArgumentException("the bucket's location is unknown; set tieredS3Region for Amazon S3, or"
                    + " tieredS3Endpoint for a compatible service");
        }
        S3Settings.Credentials given = settings.credentials();
        if (given.accessKey().isEmpty() != given.secretKey().isEmpty()) {
            throw new IllegalArgumentException(
                    "the S3 credentials are incomplete; set both tieredS3AccessKey and tieredS3SecretKey");
        }
        if (given.isEmpty() && settings.credentialsFile().isEmpty() && !settings.sdkDefaults()) {
            throw new IllegalArgumentException("there are no S3 credentials; set tieredS3CredentialsFile, or"
                    + " tieredS3AccessKey and tieredS3SecretKey, or the variables AWS_ACCESS_KEY_ID and"
                    + " AWS_SECRET_ACCESS_KEY, or tieredS3SdkDefaults=true to use the machine's role");
        }
    }

    private static S3Backend s3Backend() throws IOException {
        return ServiceLoader.load(S3Backend.class, S3Backend.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IOException("tiered storage cannot be opened: an s3:// URL needs the S3 module,"
                        + " which is not on the class path; add the dependency io.pharos:pharos-s3"));
    }

    private static boolean isEndpoint(String endpoint) {
        try {
            URI uri = new URI(endpoint);
            return ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getUserInfo() == null
                    && uri.getQuery() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    private static String prefix(Matcher s3) {
        return s3.group(2) == null ? "" : s3.group(2);
    }

    private static Path directory(String url) {
        try {
            return Path.of(new URI(url)).normalize();
        } catch (URISyntaxException | IllegalArgumentException notEncoded) {
            return Path.of(url.substring(FILE.length())).normalize();
        }
    }
}
