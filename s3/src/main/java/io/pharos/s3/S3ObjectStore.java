package io.pharos.s3;

import io.pharos.store.object.NoSuchObjectException;
import io.pharos.store.object.ObjectInfo;
import io.pharos.store.object.ObjectKeys;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.S3Settings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

/** Objects in an S3 bucket. An object is one PUT with Content-MD5 if it fits, because an interrupted multipart upload leaves its parts. */
final class S3ObjectStore implements ObjectStore {
    private static final Duration BASE_TIMEOUT = Duration.ofSeconds(30);

    /** A slower transfer times out. */
    private static final long MIN_BYTES_PER_SECOND = 256 << 10;

    /** What a request for a whole object is given time for. */
    private static final long SMALL_OBJECT_BYTES = 64 << 20;

    /** Amazon S3 accepts 5 GB in one request, and 10,000 parts. */
    private static final long MAX_PUT_BYTES = 4L << 30;

    private final S3Client client;
    private final long maxPutBytes;
    private final String bucket;
    private final String base;
    private final String url;
    private final String endpoint;

    private S3ObjectStore(S3Client client, String bucket, String prefix, String endpoint, long maxPutBytes) {
        this.client = client;
        this.maxPutBytes = maxPutBytes;
        this.bucket = bucket;
        this.endpoint = endpoint;
        base = prefix.isEmpty() ? "" : prefix + "/";
        url = "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
    }

    static ObjectStore open(String bucket, String prefix, S3Settings settings) throws IOException {
        return open(bucket, prefix, settings, MAX_PUT_BYTES);
    }

    static ObjectStore open(String bucket, String prefix, S3Settings settings, long maxPutBytes) throws IOException {
        return new S3ObjectStore(S3Clients.build(settings), bucket, prefix, settings.endpoint(), maxPutBytes);
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        put(key, RequestBody.fromBytes(content), content.length, md5(new ByteArrayInputStream(content)));
    }

    @Override
    public void put(String key, Path file) throws IOException {
        if (Files.size(file) > maxPutBytes) {
            putInParts(key, file);
            return;
        }
        String md5 = md5(Files.newInputStream(file));
        put(key, RequestBody.fromFile(file), Files.size(file), md5);
    }

    private void put(String key, RequestBody body, long bytes, String md5) throws IOException {
        String name = name(key);
        var unused = call(
                "writing",
                key,
                () -> client.putObject(
                        put -> put.bucket(bucket).key(name).contentMD5(md5).overrideConfiguration(timeout(bytes)),
                        body));
    }

    private void putInParts(String key, Path file) throws IOException {
        String name = name(key);
        long size = Files.size(file);
        String id = call(
                        "writing",
                        key,
                        () -> client.createMultipartUpload(
                                create -> create.bucket(bucket).key(name).overrideConfiguration(timeout(0))))
                .uploadId();
        try (FileChannel channel = FileChannel.open(file)) {
            List<CompletedPart> parts = new ArrayList<>();
            for (long at = 0; at < size; at += maxPutBytes) {
                FileRange range = new FileRange(channel, at, Math.min(maxPutBytes, size - at));
                int number = parts.size() + 1;
                String md5 = md5(range.open());
                UploadPartResponse stored = call(
                        "writing",
                        key,
                        () -> client.uploadPart(
                                part -> part.bucket(bucket)
                                        .key(name)
                                        .uploadId(id)
                                        .partNumber(number)
                                        .contentMD5(md5)
                                        .overrideConfiguration(timeout(range.length())),
                                RequestBody.fromContentProvider(
                                        range::open, range.length(), "application/octet-stream")));
                parts.add(CompletedPart.builder()
                        .partNumber(number)
                        .eTag(stored.eTag())
                        .build());
            }
            var unused = call(
                    "writing",
                    key,
                    () -> client.completeMultipartUpload(complete -> complete.bucket(bucket)
                            .key(name)
                            .uploadId(id)
                            .multipartUpload(upload -> upload.parts(parts))
                            .overrideConfiguration(timeout(size))));
        } catch (IOException failure) {
            try {
                client.abortMultipartUpload(
                        abort -> abort.bucket(bucket).key(name).uploadId(id).overrideConfiguration(timeout(0)));
            } catch (SdkException | UncheckedIOException notAborted) {
                failure.addSuppressed(explain("aborting the upload of", key, notAborted));
            }
            throw failure;
        }
    }

    private static String md5(InputStream content) throws IOException {
        try (content) {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException missing) {
            throw new IOException("this Java runtime has no MD5, which S3 uploads need", missing);
        }
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        ObjectKeys.checkRange(position, length);
        if (length == 0) {
            if (head(key).orElseThrow(() -> new NoSuchObjectException(url, key)).size() < position) {
                throw ObjectKeys.tooShort(url, key, position);
            }
            return new byte[0];
        }
        GetObjectRequest request = GetObjectRequest.builder()
                .bucket(bucket)
                .key(name(key))
                .range("bytes=" + position + "-" + (position + length - 1))
                .overrideConfiguration(timeout(length))
                .build();
        Optional<byte[]> bytes;
        try {
            bytes = client.getObject(request, (response, body) -> readRange(response, body, position, length));
        } catch (SdkException | UncheckedIOException failure) {
            throw S3Errors.code(failure).equals("InvalidRange")
                    ? ObjectKeys.tooShort(url, key, position + length)
                    : explain("reading", key, failure);
        }
        if (bytes.isEmpty()) {
            throw new IOException("reading " + url + "/" + key + " failed: the response is not the requested range;"
                    + " check that the service and any proxy support range requests");
        }
        if (bytes.get().length < length) {
            throw ObjectKeys.tooShort(url, key, position + length);
        }
        return bytes.get();
    }

    /** Empty if the response starts at another position. */
    private static Optional<byte[]> readRange(
            GetObjectResponse response, AbortableInputStream body, long position, int length) throws IOException {
        String range = response.contentRange();
        if (range == null ? position > 0 : !range.startsWith("bytes " + position + "-")) {
            body.abort();
            return Optional.empty();
        }
        return Optional.of(read(response, body, length));
    }

    /** The JDK's client reports a connection that closes early as the end of the body. */
    private static byte[] read(GetObjectResponse response, InputStream body, int maxBytes) throws IOException {
        byte[] bytes = body.readNBytes(maxBytes);
        Long announced = response.contentLength();
        if (announced != null && bytes.length < Math.min(announced, maxBytes)) {
            throw new IOException("the response ended after " + bytes.length + " of " + announced + " bytes");
        }
        return bytes;
    }

    @Override
    public byte[] get(String key) throws IOException {
        String name = name(key);
        return call(
                "reading",
                key,
                () -> client.getObject(
                        get -> get.bucket(bucket).key(name).overrideConfiguration(timeout(SMALL_OBJECT_BYTES)),
                        (response, body) -> read(response, body, Integer.MAX_VALUE)));
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws IOException {
        String name = name(key);
        try {
            HeadObjectResponse head =
                    client.headObject(get -> get.bucket(bucket).key(name).overrideConfiguration(timeout(0)));
            return Optional.of(new ObjectInfo(
                    key, head.contentLength(), head.lastModified().toEpochMilli()));
        } catch (AwsServiceException failure) {
            // A response to HEAD has no error code. A listing distinguishes a missing object from a wrong bucket or
            // credential.
            if (failure.statusCode() < 500) {
                var unused = call(
                        "reading",
                        key,
                        () -> client.listObjectsV2(list ->
                                list.bucket(bucket).prefix(name).maxKeys(1).overrideConfiguration(timeout(0))));
            }
            if (failure.statusCode() == 404) {
                return Optional.empty();
            }
            throw explain("reading", key, failure);
        } catch (SdkException | UncheckedIOException failure) {
            throw explain("reading", key, failure);
        }
    }

    @Override
    public List<ObjectInfo> list(String prefix) throws IOException {
        String start = base + ObjectKeys.checkedPrefix(prefix);
        return call("listing", prefix, () -> {
            List<ObjectInfo> found = new ArrayList<>();
            for (S3Object object : client.listObjectsV2Paginator(
                            list -> list.bucket(bucket).prefix(start).overrideConfiguration(timeout(0)))
                    .contents()) {
                String key = object.key().startsWith(start) ? object.key().substring(base.length()) : "";
                if (ObjectKeys.isValid(key)) {
                    found.add(new ObjectInfo(
                            key, object.size(), object.lastModified().toEpochMilli()));
                }
            }
            found.sort(Comparator.comparing(ObjectInfo::key));
            return found;
        });
    }

    @Override
    public void delete(String key) throws IOException {
        String name = name(key);
        try {
            client.deleteObject(delete -> delete.bucket(bucket).key(name).overrideConfiguration(timeout(0)));
        } catch (SdkException | UncheckedIOException failure) {
            // Google Cloud Storage reports a missing object.
            if (!S3Errors.code(failure).equals("NoSuchKey")) {
                throw explain("deleting", key, failure);
            }
        }
    }

    private String name(String key) {
        return base + ObjectKeys.checked(key);
    }

    private static Consumer<AwsRequestOverrideConfiguration.Builder> timeout(long bytes) {
        return request -> request.apiCallAttemptTimeout(BASE_TIMEOUT.plusSeconds(bytes / MIN_BYTES_PER_SECOND));
    }

    private <T> T call(String action, String key, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (SdkException | UncheckedIOException failure) {
            throw explain(action, key, failure);
        }
    }

    private IOException explain(String action, String key, RuntimeException failure) {
        return S3Errors.code(failure).equals("NoSuchKey")
                ? new NoSuchObjectException(url, key)
                : S3Errors.explain(action + " " + url + "/" + key, endpoint, failure);
    }

    @Override
    public String url() {
        return url;
    }

    @Override
    public void close() {
        client.close();
    }
}
