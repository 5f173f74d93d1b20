/**
 * Derives the wire form of a record from its components, so that each field is declared once. A record is inspected
 * when it is first encoded or decoded, and not when its class is loaded.
 */
@NullMarked
package io.pharos.protocol.internal.mapping;

import org.jspecify.annotations.NullMarked;
