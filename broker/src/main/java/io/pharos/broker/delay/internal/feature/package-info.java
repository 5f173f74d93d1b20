/** Plugs delay levels into a broker. */
@NullMarked
package io.pharos.broker.delay.internal.feature;

import org.jspecify.annotations.NullMarked;
