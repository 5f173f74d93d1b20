/** SQL92 message filters, independent of the protocol that a consumer uses. */
@NullMarked
package io.pharos.broker.filter.internal;

import org.jspecify.annotations.NullMarked;
