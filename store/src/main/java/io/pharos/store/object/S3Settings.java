package io.pharos.store.object;

/**
 * How to reach an S3 service. An empty text means that a setting is absent.
 *
 * @param endpoint the URL of a compatible service; empty for Amazon S3
 * @param region the signing region; {@code us-east-1} if it is empty and there is an endpoint
 * @param virtualHosted whether requests to the endpoint name the bucket in the host name instead of the path
 * @param credentials wins over {@code credentialsFile}
 * @param credentialsFile an AWS credentials file with a {@code default} profile, which is read for each request
 * @param sdkDefaults whether the AWS SDK may search for missing credentials or a missing region, which can call the cloud's
 *     metadata service
 */
public record S3Settings(
        String endpoint,
        String region,
        boolean virtualHosted,
        Credentials credentials,
        String credentialsFile,
        boolean sdkDefaults) {
    /** No settings, which is enough for a directory. */
    public static final S3Settings DEFAULTS = new S3Settings("", "", false, Credentials.NONE, "", false);

    /** Static credentials. The session token may be empty. */
    public record Credentials(String accessKey, String secretKey, String sessionToken) {
        public static final Credentials NONE = new Credentials("", "", "");

        public boolean isEmpty() {
            return accessKey.isEmpty() && secretKey.isEmpty();
        }

        @Override
        public String toString() {
            return isEmpty() ? "none" : "hidden";
        }
    }

    /** Settings for a compatible service with path-style requests. */
    public static S3Settings of(String endpoint, String accessKey, String secretKey) {
        return new S3Settings(endpoint, "", false, new Credentials(accessKey, secretKey, ""), "", false);
    }
}
