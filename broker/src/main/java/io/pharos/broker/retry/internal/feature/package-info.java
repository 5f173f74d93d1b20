/** The features of retries and dead letters. */
@NullMarked
package io.pharos.broker.retry.internal.feature;

import org.jspecify.annotations.NullMarked;
