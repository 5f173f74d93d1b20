/**
 * The broker's statistics by topic and group: totals, recent rates and failures. Sends and reads report to its
 * observers.
 */
@NullMarked
package io.pharos.broker.client.stats;

import org.jspecify.annotations.NullMarked;
