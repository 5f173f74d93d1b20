/** Retention per topic. */
@NullMarked
package io.pharos.broker.retention.internal;

import org.jspecify.annotations.NullMarked;
