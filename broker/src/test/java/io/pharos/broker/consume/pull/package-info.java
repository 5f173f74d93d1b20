/** Tests of pulls: offsets, limits, filters and long polls. */
@NullMarked
package io.pharos.broker.consume.pull;

import org.jspecify.annotations.NullMarked;
