/** Tests of pulls: offsets, limits, filters and long polls. */
@NullMarked
package io.pharos.broker.pull;

import org.jspecify.annotations.NullMarked;
