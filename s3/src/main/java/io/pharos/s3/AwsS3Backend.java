package io.pharos.s3;

import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.S3Backend;
import io.pharos.store.object.S3Settings;
import java.io.IOException;

/** Opens buckets with the AWS SDK. The store finds this class through {@link java.util.ServiceLoader}. */
public final class AwsS3Backend implements S3Backend {
    @Override
    public ObjectStore open(String bucket, String prefix, S3Settings settings) throws IOException {
        return S3ObjectStore.open(bucket, prefix, settings);
    }
}
