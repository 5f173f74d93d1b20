/** Plugs the registration with name servers into a broker. */
@NullMarked
package io.pharos.broker.registration.internal.feature;

import org.jspecify.annotations.NullMarked;
