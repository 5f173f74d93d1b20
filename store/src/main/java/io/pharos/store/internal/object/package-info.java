/** Object storage for the second tier: a directory or an S3 bucket. */
@NullMarked
package io.pharos.store.internal.object;

import org.jspecify.annotations.NullMarked;
