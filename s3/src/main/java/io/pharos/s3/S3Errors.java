package io.pharos.s3;

import io.pharos.protocol.frame.Quoted;
import java.io.IOException;
import java.util.Objects;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Turns the AWS SDK's exceptions into a cause and a remedy. */
final class S3Errors {
    private S3Errors() {}

    /** The service's error code; empty if there is none, as in responses to HEAD. */
    static String code(RuntimeException failure) {
        AwsErrorDetails details = failure instanceof AwsServiceException service ? service.awsErrorDetails() : null;
        return details == null ? "" : Objects.requireNonNullElse(details.errorCode(), "");
    }

    /** A service's own text is left out, because it can repeat the access key or the session token. */
    static IOException explain(String action, String endpoint, RuntimeException failure) {
        if (failure instanceof AwsServiceException service) {
            String code = code(failure);
            return new IOException(action + " failed with HTTP " + service.statusCode()
                    + (code.isEmpty() ? "" : " " + Quoted.bounded(code)) + ": " + remedy(code, service.statusCode()));
        }
        return new IOException(
                action + " failed: " + Quoted.bounded(String.valueOf(failure.getMessage()))
                        + "; check the connection to " + (endpoint.isEmpty() ? "Amazon S3" : endpoint),
                failure);
    }

    private static String remedy(String code, int status) {
        return switch (code) {
            case "NoSuchBucket" -> "the bucket does not exist; create it, or correct its name in the URL";
            case "InvalidAccessKeyId" -> "the service does not know the access key; check the S3 credentials";
            case "SignatureDoesNotMatch" -> "the secret key is wrong; check the S3 credentials";
            case "ExpiredToken", "InvalidToken", "InvalidTokenId" ->
                "the session token is invalid or has expired; renew the S3 credentials";
            case "RequestTimeTooSkewed" ->
                "the clocks of this machine and of the service differ too much; synchronize them with NTP";
            case "AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion" ->
                "the bucket is in another region; correct tieredS3Region or tieredS3Endpoint";
            case "PathStyleDomainForbidden", "SecondLevelDomainForbidden", "VirtualHostDomainRequired" ->
                "the service wants the bucket in the host name; set tieredS3VirtualHosted=true";
            case "InvalidObjectState" ->
                "the object is archived; restore it to a storage class that can be read at once, and remove the lifecycle rule that archived it";
            case "BadDigest", "XAmzContentSHA256Mismatch" -> "the data was corrupted in transit; check the network";
            default -> {
                if (status == 403) {
                    yield "access is denied; the credentials need s3:ListBucket, s3:GetObject, s3:PutObject and"
                            + " s3:DeleteObject";
                }
                yield status >= 500 || status == 429
                        ? "the service is unavailable, full or overloaded; check the service"
                        : "the service rejected the request; check tieredS3Endpoint and tieredS3VirtualHosted";
            }
        };
    }
}
