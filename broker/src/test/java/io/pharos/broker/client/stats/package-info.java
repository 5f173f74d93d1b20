/** Tests of the statistics, with a manual clock. */
@NullMarked
package io.pharos.broker.client.stats;

import org.jspecify.annotations.NullMarked;
