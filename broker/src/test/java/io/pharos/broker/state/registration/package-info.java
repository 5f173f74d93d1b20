/** Tests of the registration with name servers. */
@NullMarked
package io.pharos.broker.state.registration;

import org.jspecify.annotations.NullMarked;
