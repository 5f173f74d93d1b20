/** Plugs connected clients into a broker. */
@NullMarked
package io.pharos.broker.client.internal.feature;

import org.jspecify.annotations.NullMarked;
