/** The requests by which tools see pop consumers and their retries. */
@NullMarked
package io.pharos.protocol.internal.pop;

import org.jspecify.annotations.NullMarked;
