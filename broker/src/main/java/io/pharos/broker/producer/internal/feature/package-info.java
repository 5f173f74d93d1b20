/** Plugs sends into a broker. */
@NullMarked
package io.pharos.broker.producer.internal.feature;

import org.jspecify.annotations.NullMarked;
