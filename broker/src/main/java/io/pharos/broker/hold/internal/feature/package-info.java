/** Plugs the holds of consumer groups into the broker. */
@NullMarked
package io.pharos.broker.hold.internal.feature;

import org.jspecify.annotations.NullMarked;
