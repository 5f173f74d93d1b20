/** Metrics with a label for each topic. */
@NullMarked
package io.pharos.broker.topic.internal.metrics;

import org.jspecify.annotations.NullMarked;
