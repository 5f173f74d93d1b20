/** Optional client metrics. */
@NullMarked
package io.pharos.client.metrics;

import org.jspecify.annotations.NullMarked;
