/** The name servers' roster of broker groups. */
@NullMarked
package io.pharos.protocol.internal.roster;

import org.jspecify.annotations.NullMarked;
