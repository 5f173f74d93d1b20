/** The pause of a consumer group. */
@NullMarked
package io.pharos.protocol.internal.pause;

import org.jspecify.annotations.NullMarked;
