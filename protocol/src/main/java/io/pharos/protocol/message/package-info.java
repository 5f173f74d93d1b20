/** The format in which messages are stored and delivered to consumers. */
@NullMarked
package io.pharos.protocol.message;

import org.jspecify.annotations.NullMarked;
