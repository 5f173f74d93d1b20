/** The attributes of lanes. */
@NullMarked
package io.pharos.protocol.internal.lane;

import org.jspecify.annotations.NullMarked;
