/** The requests that manage quotas. */
@NullMarked
package io.pharos.protocol.internal.quota;

import org.jspecify.annotations.NullMarked;
