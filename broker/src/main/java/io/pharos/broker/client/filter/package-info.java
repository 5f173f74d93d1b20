/** SQL92 message filters, independent of the protocol that a consumer uses. */
@NullMarked
package io.pharos.broker.client.filter;

import org.jspecify.annotations.NullMarked;
