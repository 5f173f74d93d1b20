/** The limits of a name server's routes, which the brokers take into account. */
@NullMarked
package io.pharos.protocol.internal.registration;

import org.jspecify.annotations.NullMarked;
