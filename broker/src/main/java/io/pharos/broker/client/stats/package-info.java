/** The broker's statistics by topic and group: totals and recent rates. */
@NullMarked
package io.pharos.broker.client.stats;

import org.jspecify.annotations.NullMarked;
