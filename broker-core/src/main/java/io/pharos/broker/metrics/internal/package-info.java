/** The labels that the metrics of all features share. */
@NullMarked
package io.pharos.broker.metrics.internal;

import org.jspecify.annotations.NullMarked;
