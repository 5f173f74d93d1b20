/** Plugs sends into a broker. */
@NullMarked
package io.pharos.broker.send.internal.feature;

import org.jspecify.annotations.NullMarked;
