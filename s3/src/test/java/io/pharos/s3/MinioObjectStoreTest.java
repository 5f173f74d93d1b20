package io.pharos.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.Minio;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class MinioObjectStoreTest extends ObjectStoreContract {
    private static final String BUCKET = "s3://" + Minio.BUCKET;
    private static Minio minio;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        minio = Minio.start(data, "the S3 backend with MinIO").orElse(null);
        assumeTrue(minio != null);
    }

    @AfterAll
    static void stop() {
        if (minio != null) {
            minio.close();
        }
    }

    @Override
    ObjectStore open() throws IOException {
        return open(BUCKET + "/" + directory.getFileName() + "/", Minio.ACCESS_KEY, Minio.SECRET_KEY);
    }

    private static ObjectStore open(String url, String accessKey, String secretKey) throws IOException {
        return ObjectStores.open(url, S3Settings.of(minio.endpoint(), accessKey, secretKey));
    }

    @Test
    void aWrongBucketOrCredentialIsNamed() throws IOException {
        try (ObjectStore bucket = open("s3://other", Minio.ACCESS_KEY, Minio.SECRET_KEY);
                ObjectStore accessKey = open(BUCKET, "wrong", Minio.SECRET_KEY);
                ObjectStore secretKey = open(BUCKET, Minio.ACCESS_KEY, "wrong")) {
            assertEveryCallFails(bucket, "the bucket does not exist");
            assertEveryCallFails(accessKey, "does not know the access key");
            assertEveryCallFails(secretKey, "the secret key is wrong");
        }
    }

    @Test
    void aFileAboveTheLimitOfOneRequestIsStoredWhole() throws IOException {
        byte[] content = new byte[11 << 20];
        new Random(1).nextBytes(content);
        S3Settings settings = S3Settings.of(minio.endpoint(), Minio.ACCESS_KEY, Minio.SECRET_KEY);
        try (ObjectStore small = S3ObjectStore.open(Minio.BUCKET, "parts", settings, 5 << 20)) {
            small.put("large", Files.write(directory.resolve("large"), content));
            assertThat(small.get("large")).isEqualTo(content);
        }
    }

    @Test
    void aChangedCredentialsFileAppliesToTheNextRequest() throws IOException {
        String content = "[default]\naws_access_key_id = " + Minio.ACCESS_KEY + "\naws_secret_access_key = ";
        Path file = Files.writeString(directory.resolve("credentials"), content + "outdated");
        S3Settings settings = new S3Settings(
                minio.endpoint(), "us-east-1", false, S3Settings.Credentials.NONE, file.toString(), false);
        try (ObjectStore rotating = ObjectStores.open(store.url(), settings)) {
            assertThatThrownBy(() -> rotating.list("")).hasMessageContaining("the secret key is wrong");

            Files.writeString(file, content + Minio.SECRET_KEY);
            assertThat(rotating.list("")).isEmpty();

            for (Charset encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
                Files.writeString(file, "\uFEFF" + content + Minio.SECRET_KEY + "\r\n", encoding);
                assertThat(rotating.list("")).isEmpty();
            }

            Files.writeString(file, Minio.SECRET_KEY);
            assertThatThrownBy(() -> rotating.list(""))
                    .hasMessageContaining("unreadable or incomplete")
                    .hasMessageNotContaining(Minio.SECRET_KEY);
        }
    }

    @Test
    void aListingSpansPages() throws IOException {
        for (int i = 0; i < 1_010; i++) {
            store.put("many/" + i, new byte[1]);
        }

        assertThat(store.list("many/")).hasSize(1_010);
    }
}
