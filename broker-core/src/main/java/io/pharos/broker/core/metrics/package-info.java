/** The labels that the metrics of all features share. */
@NullMarked
package io.pharos.broker.core.metrics;

import org.jspecify.annotations.NullMarked;
