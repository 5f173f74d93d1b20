package io.pharos.s3;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.store.object.S3Settings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Builds the AWS SDK's client. Unless the settings allow it, the SDK reads no profile and calls no metadata service. */
final class S3Clients {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private S3Clients() {}

    static S3Client build(S3Settings settings) throws IOException {
        boolean hasEndpoint = !settings.endpoint().isEmpty();
        // OSS, COS, OBS and GCS reject the SDK's chunked uploads with trailing checksums.
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(READ_TIMEOUT)
                        .proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false)))
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .forcePathStyle(hasEndpoint && !settings.virtualHosted())
                .defaultsMode(DefaultsMode.STANDARD)
                .overrideConfiguration(overrides -> {
                    overrides.retryStrategy(RetryMode.STANDARD);
                    if (!settings.sdkDefaults()) {
                        overrides.defaultProfileFile(ProfileFile.aggregator().build());
                    }
                });
        if (hasEndpoint) {
            builder.endpointOverride(URI.create(settings.endpoint()));
        }
        if (!settings.region().isEmpty() || hasEndpoint) {
            builder.region(settings.region().isEmpty() ? Region.US_EAST_1 : Region.of(settings.region()));
        }
        try {
            return builder.credentialsProvider(credentials(settings)).build();
        } catch (SdkException failure) {
            throw new IOException("the S3 client cannot be set up: " + failure.getMessage(), failure);
        }
    }

    private static AwsCredentialsProvider credentials(S3Settings settings) {
        if (!settings.credentials().isEmpty()) {
            return StaticCredentialsProvider.create(convert(settings.credentials()));
        }
        if (settings.credentialsFile().isEmpty()) {
            return DefaultCredentialsProvider.builder().build();
        }
        Path file = Path.of(settings.credentialsFile());
        var unused = read(file);
        return () -> read(file);
    }

    private static AwsCredentials read(Path file) {
        try {
            Profile profile = ProfileFile.builder()
                    .type(ProfileFile.Type.CREDENTIALS)
                    .content(new ByteArrayInputStream(withoutByteOrderMark(Files.readAllBytes(file))))
                    .build()
                    .profile("default")
                    .orElseThrow();
            return convert(new S3Settings.Credentials(
                    profile.property("aws_access_key_id").orElseThrow(),
                    profile.property("aws_secret_access_key").orElseThrow(),
                    profile.property("aws_session_token").orElse("")));
        } catch (IOException | RuntimeException mayQuoteSecrets) {
            throw SdkClientException.create("the credentials file " + file + " is unreadable or incomplete; it needs a"
                    + " [default] section with aws_access_key_id and aws_secret_access_key");
        }
    }

    /** Editors on Windows write a mark, and PowerShell writes UTF-16. The SDK reads only plain UTF-8. */
    private static byte[] withoutByteOrderMark(byte[] content) {
        boolean isUtf16 = content.length > 0 && (content[0] == (byte) 0xFF || content[0] == (byte) 0xFE);
        return new String(content, isUtf16 ? UTF_16 : UTF_8)
                .replace("\uFEFF", "")
                .getBytes(UTF_8);
    }

    private static AwsCredentials convert(S3Settings.Credentials given) {
        return given.sessionToken().isEmpty()
                ? AwsBasicCredentials.create(given.accessKey(), given.secretKey())
                : AwsSessionCredentials.create(given.accessKey(), given.secretKey(), given.sessionToken());
    }
}
