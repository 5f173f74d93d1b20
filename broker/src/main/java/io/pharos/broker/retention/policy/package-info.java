/**
 * Retention per topic.
 *
 * <p>A consumer that has already received an expired message can still send it back for a retry.
 */
@NullMarked
package io.pharos.broker.retention.policy;

import org.jspecify.annotations.NullMarked;
