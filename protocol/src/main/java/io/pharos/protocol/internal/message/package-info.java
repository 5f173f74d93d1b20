/** The compression of message bodies. */
@NullMarked
package io.pharos.protocol.internal.message;

import org.jspecify.annotations.NullMarked;
