/** Tiered storage in an S3 bucket, on the AWS SDK. */
@NullMarked
package io.pharos.s3;

import org.jspecify.annotations.NullMarked;
