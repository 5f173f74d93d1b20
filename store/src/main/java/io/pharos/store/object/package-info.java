/** Object storage for tiered storage: a directory, or an S3 bucket through the module {@code pharos-s3}. */
@NullMarked
package io.pharos.store.object;

import org.jspecify.annotations.NullMarked;
