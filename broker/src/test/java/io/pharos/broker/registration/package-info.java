/** Tests of the registration with name servers. */
@NullMarked
package io.pharos.broker.registration;

import org.jspecify.annotations.NullMarked;
