/** Plugs front ends other than remoting into a broker. */
@NullMarked
package io.pharos.broker.frontend;

import org.jspecify.annotations.NullMarked;
