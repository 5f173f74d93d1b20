/** Stored message formats and store responses that several subjects share. Depends on no feature. */
@NullMarked
package io.pharos.broker.message.internal;

import org.jspecify.annotations.NullMarked;
