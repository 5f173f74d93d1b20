/** Plugs consumer offsets into a broker. */
@NullMarked
package io.pharos.broker.offset.internal.feature;

import org.jspecify.annotations.NullMarked;
