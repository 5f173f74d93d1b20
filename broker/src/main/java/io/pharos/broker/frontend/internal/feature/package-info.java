/** Plugs front ends other than remoting into a broker. */
@NullMarked
package io.pharos.broker.frontend.internal.feature;

import org.jspecify.annotations.NullMarked;
