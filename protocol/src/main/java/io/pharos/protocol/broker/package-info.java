/** The requests that a broker receives and sends, one record each, and the values in their bodies. */
@NullMarked
package io.pharos.protocol.broker;

import org.jspecify.annotations.NullMarked;
