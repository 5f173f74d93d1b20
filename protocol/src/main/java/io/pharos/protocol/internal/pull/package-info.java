/** Fields that Pharos adds to pull and pop requests. */
@NullMarked
package io.pharos.protocol.internal.pull;

import org.jspecify.annotations.NullMarked;
