/** The delays between the attempts of a failing message. */
@NullMarked
package io.pharos.protocol.internal.backoff;

import org.jspecify.annotations.NullMarked;
