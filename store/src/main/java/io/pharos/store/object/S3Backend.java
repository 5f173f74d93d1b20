package io.pharos.store.object;

import java.io.IOException;

/** The service that the module {@code pharos-s3} provides, so that only programs that use S3 need the AWS SDK. */
public interface S3Backend {
    /**
     * Opens a bucket, without a request.
     *
     * @param prefix of all keys, without a trailing slash; may be empty
     */
    ObjectStore open(String bucket, String prefix, S3Settings settings) throws IOException;
}
