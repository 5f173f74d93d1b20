/** Tests of the exchange among name servers, without a network. */
@NullMarked
package io.pharos.nameserver.peer;

import org.jspecify.annotations.NullMarked;
